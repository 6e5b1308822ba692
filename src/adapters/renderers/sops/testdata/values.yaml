auth:
    password: ENC[AES256_GCM,data:UT0b0c9iUQ==,iv:oFaHU+SA3yhihEZ6GIathPw69UuNlXbXznN6VCVFnyo=,tag:JiCBiYhZHEnmVJjsfxftig==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBJaVNaelF0Nk5IaFJRTXM0
            dWswUHNFRkMyL2ZkZ2xRNW9XVkhJQm9hTTBZCldXRzdGK0ZBeUsxL2lyMHgrVFJt
            T0NEcDZtbm9vbUJyZ3VqZHpzbnN6QkUKLS0tIDBxU0E0d2pwY0Y0cmhJandsbk1R
            cXBJR3FreWpna1lHQ0w2UzdXWjNkLzgKeopRx7bOTiN3oKejdyFBNKw9z21Sd4KP
            TqssHuUuE0KPYz0LyUOo41TwFjC6+CQ8hOKM5HENakjWyRB5zu5WYw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1mth6s8a7ekn3lynzud9gccvl592rmuf26gyynhd7xf2alkx2v9vsrc9x58
    lastmodified: "2026-12-25T09:30:40Z"
    mac: ENC[AES256_GCM,data:gLfvirHRR3NCqs5EfDlJO0CfMBTMqtO9IKs3zCNdapT3xZls2qo0FghDQGLfGoZhlGdBCtAkOMkXaeCI7nyG8Y1cpg6K+fmyzaGzq6j3SbjXKTNIDgKgxdxFStT+hcXTQqDIE424ZfTePuNGYmIOYjasGtiLzFW79NGdRyWJtdM=,iv:/b6aUru8CCs/nojIfE5MxShl4sfJJKwEKeW7EPPqXvM=,tag:QM6+fEacRmzrLLe3OVZJ5Q==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.1
