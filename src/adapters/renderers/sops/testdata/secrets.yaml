apiVersion: v1
kind: Secret
metadata:
    name: login
stringData:
    password: ENC[AES256_GCM,data:wTiqOQg9DQ==,iv:47ivJM2EhhhTUfbd6sEOx1TwnUHqunIJtXQIozMb6Us=,tag:wuftV2+OGtNfFjPiwvArVg==,type:str]
    user: ENC[AES256_GCM,data:uY/G338=,iv:aQsWKJ33ZioH3QAM+Im6j6Wl0VOoXAdoFACMBsOkMOk=,tag:t9aWPBslZBDpOXZtIbe8rw==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSArRTZSQ0ZtQVJRUHNkRTll
            UlFPaGYwa250V3NrZVZXaG5sU2hHSm1vaUNvClVoUk91cnZqMERvcFhZdXplMzQr
            cC9uVjZPOEYzeGRBWG5ISUk5L2g1cUUKLS0tIGJuZFRYa0VjVTZpQ09zYzJoc0VM
            UmtsdUtpUHF1bFh5QXpCM1VGWThBYWMK/UJQ3JyXLJslr2gqEwOslpFSd+iC2A6n
            rXbMTxaRYV6E+rpnGLBnjagtplhsIVLV+6lihW1aq8tJp80ZLmD6fg==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1pd36e709pm4l40f6v84udp4s2w4qx7cnfgnfxxz8rccnt7pwtueqt5v0vc
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBDbndsSnJDQmNYVVpCOUVD
            SHhDWkNMcFUvZ1EzL2JSVmJ2ekh6bHE5RVhJCktLT1lmZ01jZC82WlVhbjNZY3E1
            QVlFUnpkaDQ3RlVWdkhQUlJzbnF3MHcKLS0tIElMZFV4Yzkwc0tLYnBIWXpuOUtY
            WGRsaC9KUUVEQXR1clNyeHVEVVpLS2sKyW2u5TIMFwBIf1KiP20lDxIan4Cvq6gJ
            NBLcE0F8MKr9yP8Ps6198wma2nzG7oaH4idnxb8uSHZUUJmkZoogLw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1mth6s8a7ekn3lynzud9gccvl592rmuf26gyynhd7xf2alkx2v9vsrc9x58
    encrypted_regex: ^(data|stringData)$
    lastmodified: "2026-12-25T09:30:41Z"
    mac: ENC[AES256_GCM,data:8nBneh/tTbeSDP4XxLHXFq7ZuX7CLJA7c91VCYWr+Cz+sLz1xXYaiGIQ3EgGTDOGLtO4FWli3P4Xa/cXvxHili2U1ftR/ysKjRusXZVvBvbpHvlySOuS17yjQVd7W0vfrgRum4us0dIqTLwvTkA/gbTp28t9CWEz4T8ypc9mW+g=,iv:T+vjsZkNj/OmrFsXgxjKRA1udPHNMh0ytdhwh9ms/BE=,tag:4doO2xuCCqVK/dPQPz1E6A==,type:str]
    version: 3.13.1
---
apiVersion: v1
kind: ConfigMap
metadata:
    name: connection
data:
    dsn: ENC[AES256_GCM,data:2kje9SSoJdDNMJqIeRCis3l02LQDRfk7micF,iv:lFuXCemOWo4jZGBkz/PlAjgFDfpoRXepEcDJth9gm7E=,tag:+VLRF7lre30VXcrUR25JQg==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSArRTZSQ0ZtQVJRUHNkRTll
            UlFPaGYwa250V3NrZVZXaG5sU2hHSm1vaUNvClVoUk91cnZqMERvcFhZdXplMzQr
            cC9uVjZPOEYzeGRBWG5ISUk5L2g1cUUKLS0tIGJuZFRYa0VjVTZpQ09zYzJoc0VM
            UmtsdUtpUHF1bFh5QXpCM1VGWThBYWMK/UJQ3JyXLJslr2gqEwOslpFSd+iC2A6n
            rXbMTxaRYV6E+rpnGLBnjagtplhsIVLV+6lihW1aq8tJp80ZLmD6fg==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1pd36e709pm4l40f6v84udp4s2w4qx7cnfgnfxxz8rccnt7pwtueqt5v0vc
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBDbndsSnJDQmNYVVpCOUVD
            SHhDWkNMcFUvZ1EzL2JSVmJ2ekh6bHE5RVhJCktLT1lmZ01jZC82WlVhbjNZY3E1
            QVlFUnpkaDQ3RlVWdkhQUlJzbnF3MHcKLS0tIElMZFV4Yzkwc0tLYnBIWXpuOUtY
            WGRsaC9KUUVEQXR1clNyeHVEVVpLS2sKyW2u5TIMFwBIf1KiP20lDxIan4Cvq6gJ
            NBLcE0F8MKr9yP8Ps6198wma2nzG7oaH4idnxb8uSHZUUJmkZoogLw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1mth6s8a7ekn3lynzud9gccvl592rmuf26gyynhd7xf2alkx2v9vsrc9x58
    encrypted_regex: ^(data|stringData)$
    lastmodified: "2026-12-25T09:30:41Z"
    mac: ENC[AES256_GCM,data:8nBneh/tTbeSDP4XxLHXFq7ZuX7CLJA7c91VCYWr+Cz+sLz1xXYaiGIQ3EgGTDOGLtO4FWli3P4Xa/cXvxHili2U1ftR/ysKjRusXZVvBvbpHvlySOuS17yjQVd7W0vfrgRum4us0dIqTLwvTkA/gbTp28t9CWEz4T8ypc9mW+g=,iv:T+vjsZkNj/OmrFsXgxjKRA1udPHNMh0ytdhwh9ms/BE=,tag:4doO2xuCCqVK/dPQPz1E6A==,type:str]
    version: 3.13.1
