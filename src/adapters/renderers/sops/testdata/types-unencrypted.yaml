# A comment.
password: ENC[AES256_GCM,data:RNPUUauZVw==,iv:QrzfUtGo2sz1J/I/mgu+sREwKOIGonb9nloZyDFVhvg=,tag:Oi/CbIpDC78sAkVYrxVaEQ==,type:str]
"20": b
"3": a
numbers:
    - 0
    - -7
    - 1.5
    - 1e+21
    - 1e-07
    - 9007199254740993
strings:
    - "yes"
    - "010"
    - "0X1F"
    - "1_0e3"
    - ""
    - "null"
    - "2020-01-01"
    - "grüße \U0001F511"
    - 'a       b'
    - ENC
others:
    - true
    - false
    - null
    - {}
    - []
    - 2020-01-01T01:00:00Z
"on": |
    two
      lines
list:
    # A comment in a list.
    - name: a
      port: 1
    - # A comment after a value.
      !!merge <<:
        # A comment in a list.
        # A comment after a value.
        name: a
        port: 1
      name: b
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBMeUJ3Z1FPVXNXa1Jrc0sz
            a0N6alh5SEJEb1JFUWFzV1JWeEM0TG1hWEVrCkpPcG55T29HeWFna2FrN25Kc1Fh
            WUVQOVBBZytiMmowaFQzREFjclFsSE0KLS0tIDZLYVFjaitGVy95WUx4T2xIOE1p
            c1phTHBKdFVtM082SUpHWFQwcnQ1QWMKVy91eYnVhvZsGrlBH4gAsOyOHxO4yszF
            87Xd6rVMhFgBxzt8Fc6RAwdzm174ubf6iwuCfVIJyZ2xgSt4y8k6cQ==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1mth6s8a7ekn3lynzud9gccvl592rmuf26gyynhd7xf2alkx2v9vsrc9x58
    encrypted_regex: ^password$
    lastmodified: "2026-12-25T09:30:41Z"
    mac: ENC[AES256_GCM,data:V45IHTiW9UGyQTb1ESUK4vbDiFbbabG2hXf7vDY67DqhCi8QeY6k+2lfg+E/SEK9G4qAgsIjCPQmmdB6xLA/ZmoGNSGRVOSkD1urNF18EPUCFzrD0xBx6D/3I55CL68TV0kwMOH0eHwMR1gA7iJf2v/U5dmL7CRbu8J7sswRiMM=,iv:k0BKXPMUI4Gvc7+eycFlCytqZ+6QvEpE3eTcViYwGRE=,tag:f39UFfaeCGg+iCtxQzqtCQ==,type:str]
    version: 3.13.1
