auth:
    password: ENC[AES256_GCM,data:LR9LIuWbCg==,iv:I0TEdFT6uhkaoz5hMMinB2/qW4k+NywjEWyneSyy2Uc=,tag:6N4zybMLKZhqaDixnqgJBA==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSA3TXVHME1sN1pET2xyRDJG
            OXZITkRoMXAvaHg0bXVkZU80NFFxVU9GcFRNClFhZzBhSkZ1R0hIY2s2UDVoU0la
            MXVlWSsvYTFGUWppSlU5VHF5ZytsQ0kKLS0tIEdneHBKY1dUWkV0ZkYvYVZ4MVpq
            WmlMYUYzNUtUZ0pUQlBId3NPYWU0bjQKJIlOzqP9kH37sipW81OOZYme+8rm8bZr
            Eqe0CW0W7xjAp47Bymv6KdcjbJs3FMO3kVFlTfkNLtje3+pgiASHKg==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1pd36e709pm4l40f6v84udp4s2w4qx7cnfgnfxxz8rccnt7pwtueqt5v0vc
    lastmodified: "2026-12-25T09:30:41Z"
    mac: ENC[AES256_GCM,data:TCGc34HysrYZoAPdCx4uAaglve5Sbdwo9okuyjCF2UnO7e84we6FWWOunG1NIBLb7OaTWwOnNe1tuC6YtsWg9rvUP3X6JSed7leJDyXgwNuJBfKTBxJdcGKGA4j6xxbpleUrIwlm38tPY8QDCb37bhuBh8dtqwuVSRefMPatzrs=,iv:4jlnsH5DklpipgNrKMGrmr9wqfYKFeY0Rjbz5UVyhmM=,tag:aIx53Xpr72G2N2rD+CXLww==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.1
