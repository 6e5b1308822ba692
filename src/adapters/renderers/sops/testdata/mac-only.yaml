apiVersion: v1
kind: Secret
metadata:
    name: login
stringData:
    password: ENC[AES256_GCM,data:eGcUSkBOsw==,iv:9M9POA/R+giX71pMrVOIPse41mX4TMRnSCT0hcN4M4s=,tag:5kH2jtqUthYnnoMT6ThfSA==,type:str]
    user: ENC[AES256_GCM,data:Cp2VtaY=,iv:ldW+9cphF2PcVKWHlJ6wjYVd7/TQ7n6v8IyBsN4eOAU=,tag:82sjVYv/aNQvbnIqRKpGzg==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBZMnFtZjdJODhqV2k2cTN0
            SlpRRFdWTUp2SzF5c1dGZmRRREU4MTJnbVhvCllON1FDaHVoQjU5ZmpDckswdmNS
            WmNXc1ZMeWtYVUZFTnRqUjhuYVBaVXcKLS0tIHAwUFg2NGpuSS9jRnJFMnpXMTRX
            Z0trTG5tOWsxOURsQVZaSCtTeGZwTTQKgk+R4aqFaOMALkSvyd8PQgFPJJEBTJIF
            7Te5SLceemK3MXkqwmndL87y0yPcrV4MZ26rYuHOpqD5d56NW7hMQg==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1mth6s8a7ekn3lynzud9gccvl592rmuf26gyynhd7xf2alkx2v9vsrc9x58
    encrypted_regex: ^(data|stringData)$
    lastmodified: "2026-12-25T09:30:41Z"
    mac: ENC[AES256_GCM,data:8wFy+WQTlobnOUC+R++g9zvTWeRtRQG8YTqvNQ1U+ezxPZiomr6hqYkW0vmBuEBg3zLcJAEy3fIykXV68+iBsbZqwk8zPKx//SCRxSMgMSot3i+4eglIl/ZGfNQmhEvMFeNwb0rLuumL8Ta/5bbxCrNv+O4z3c6uPJ+Qp8mr73Y=,iv:4w+OIzcNRMbFrxXlvWhdYg5XgxVsnaCaeHWexvu4LGQ=,tag:qGSiNMbGT0T+SUeilCjgVg==,type:str]
    mac_only_encrypted: true
    version: 3.13.1
---
apiVersion: v1
kind: ConfigMap
metadata:
    name: connection
data:
    dsn: ENC[AES256_GCM,data:1paO4ivANAElUyfX3+4MeDo/Sy6iVGKNxivV,iv:ANrDmq61aVCd6coA8ewBLN9mAl6Ovg1VBssIBPzF7QI=,tag:H1HPsn0QVFmXIlOsDeD9PA==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBZMnFtZjdJODhqV2k2cTN0
            SlpRRFdWTUp2SzF5c1dGZmRRREU4MTJnbVhvCllON1FDaHVoQjU5ZmpDckswdmNS
            WmNXc1ZMeWtYVUZFTnRqUjhuYVBaVXcKLS0tIHAwUFg2NGpuSS9jRnJFMnpXMTRX
            Z0trTG5tOWsxOURsQVZaSCtTeGZwTTQKgk+R4aqFaOMALkSvyd8PQgFPJJEBTJIF
            7Te5SLceemK3MXkqwmndL87y0yPcrV4MZ26rYuHOpqD5d56NW7hMQg==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1mth6s8a7ekn3lynzud9gccvl592rmuf26gyynhd7xf2alkx2v9vsrc9x58
    encrypted_regex: ^(data|stringData)$
    lastmodified: "2026-12-25T09:30:41Z"
    mac: ENC[AES256_GCM,data:8wFy+WQTlobnOUC+R++g9zvTWeRtRQG8YTqvNQ1U+ezxPZiomr6hqYkW0vmBuEBg3zLcJAEy3fIykXV68+iBsbZqwk8zPKx//SCRxSMgMSot3i+4eglIl/ZGfNQmhEvMFeNwb0rLuumL8Ta/5bbxCrNv+O4z3c6uPJ+Qp8mr73Y=,iv:4w+OIzcNRMbFrxXlvWhdYg5XgxVsnaCaeHWexvu4LGQ=,tag:qGSiNMbGT0T+SUeilCjgVg==,type:str]
    mac_only_encrypted: true
    version: 3.13.1
