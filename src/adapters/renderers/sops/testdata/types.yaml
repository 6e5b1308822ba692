#ENC[AES256_GCM,data:cy9smVVliTkP7lM=,iv:AQBPSUaCUmsDSAk5l8U8yhstbEzNBPCuxze3O3AgMV0=,tag:6QbKsU61RPJ5Y2tLRU/VKA==,type:comment]
password: ENC[AES256_GCM,data:1MV8E/s23w==,iv:qMoLnZLrgBBJGIB1ZG7XQ8wu6RoDrl9nWyQH46s+nt0=,tag:Wp0aQIbQrZ9s0kohdQntKg==,type:str]
"20": ENC[AES256_GCM,data:9g==,iv:HPKLAmBSxCHisU2r+X1gCbrCztrt1/WmBzZZ1L2iXtQ=,tag:nbTrgFMp9/l+D3BaiH2+pg==,type:str]
"3": ENC[AES256_GCM,data:2A==,iv:TbqCNA2DG4LQXFXxcB6qA/zBGyDYDcTa9lWDy457N2U=,tag:/PnN0Kkn7OaXIGosL0DJWg==,type:str]
numbers:
    - ENC[AES256_GCM,data:9A==,iv:gDZ4n199p7Y3n1ufrMeFT+WhwAlj+MmCniAXiizBC1I=,tag:3+iuFX5JRrNSnGEgGry5Cg==,type:int]
    - ENC[AES256_GCM,data:wLE=,iv:Gkh5DVLUCzHHwzPosdHJi8J1R5CGLaInoe2e7rwz0Ns=,tag:aRTZRJlAHJyeouKXqFA5KQ==,type:int]
    - ENC[AES256_GCM,data:XMo2,iv:VGp1xTJepmSSFvOjf8YUVcMyWwphX2MBG2wRAcgC5Vg=,tag:Len7NgmeC5hu5xelZp00CA==,type:float]
    - ENC[AES256_GCM,data:n+sCVUrJtI7iSdR9ZXGPp62ZkIF5pA==,iv:yMH1V38tZOTYwubOpHfGz7uT4YvOhqxgYFoJGMEmpLI=,tag:AFFYofiCnrqRqo7NpkopQQ==,type:float]
    - ENC[AES256_GCM,data:ZU1FDPqIiRIH,iv:B/4JPnN/EmI9Zn5GRlvDyprbJCDXynownG3SmnZTMsA=,tag:EdakYoxhDTWLXKVdnbjGrA==,type:float]
    - ENC[AES256_GCM,data:3zhqNNeVXfOCUH0qjBhQOQ==,iv:chwIZOfNmIo42ZuYTF3rbOyY5hurKcCKTgXCu9IJF6I=,tag:0I6+Xk9HdjrM4azkX1+Uvg==,type:int]
strings:
    - ENC[AES256_GCM,data:GTed,iv:2jYPaVRVZYm9ZRo61lzA7PUZPoqPPk7tqsBptrX8FYQ=,tag:qGVWRFn7p3sPy+d8yt7kZQ==,type:str]
    - ENC[AES256_GCM,data:UGzb,iv:cwvb+9Dy6fJrW4Af7wUHvTksMDbd0MvsxIvw1JMqzdU=,tag:HZHkucvqm6YQ/8KU/rfafg==,type:str]
    - ENC[AES256_GCM,data:/dkJDQ==,iv:99I1krY2ULbO1AdVCR/qYajqBKD9T/c8xt3+EvdEJgk=,tag:nmbeAlrzu7CxlVEOqrbIzA==,type:str]
    - ENC[AES256_GCM,data:VAh5Isg=,iv:YSwv3BfytBJksloUNUVIBm+oFvkBKC7OtECxcupFXB0=,tag:JcAWp0Vz6ctsmSfvwWkcjQ==,type:str]
    - ""
    - ENC[AES256_GCM,data:u22VAA==,iv:rbB5zD8Lw6XAeBkDpunr8X4NCG5qv77BvlS0uDDTyNE=,tag:S8dCOvgvx1r3Phh8AuMsyQ==,type:str]
    - ENC[AES256_GCM,data:7yFWFOpdKOQNow==,iv:GEuvqzkEsTZ+tDhFb0JtX1EMSh5cm5lukN6I7tIG06I=,tag:sAC9eQkqrHYwY0eiX1kv+w==,type:str]
    - ENC[AES256_GCM,data:0EfEH48RygZcmP1A,iv:OLLpbeXkk7pSh4C5PHqx6Tzf6YtFe1PUYZ9LRhCVpfw=,tag:L0zzETvcWvPiJb3GujfrFg==,type:str]
    - ENC[AES256_GCM,data:wkY34ek=,iv:HutGWf6eZRHxpRy9EcV3D9ukarIcyVUUHrEySxTl0ic=,tag:d7zrQLQcWzilvN6WU1Rmhg==,type:str]
    - ENC[AES256_GCM,data:fOWJ,iv:BK3jM7lsf4fKiyBUQp/k3bjT9TEi9wM5sWMz8T0sCGQ=,tag:VSMWn3rNX97G0enrKqQA2w==,type:str]
others:
    - ENC[AES256_GCM,data:7JE4Hg==,iv:yOoUG7MBZ3SpNDcjID0OwuJBKHUjUva9n+lXNs3gfDo=,tag:IR0qbhQ/CA14B7BuFqBONw==,type:bool]
    - ENC[AES256_GCM,data:RX+u8LM=,iv:3/Od6stwoXUP2FmmO2TiUxeKE80BfgLXIwm+WrW9YnM=,tag:DvZtVWY3v/eCz6cINFCiTA==,type:bool]
    - null
    - {}
    - []
    - ENC[AES256_GCM,data:ykhKI3+CXzTpm91FYLG0LPrYjxs=,iv:+7FVzhNWyodWYwVs+4V0vmMAXA32xZJeSysFHs0YPqQ=,tag:bS0kvUaj8nNOCMCYSxB4xg==,type:time]
"on": ENC[AES256_GCM,data:Web1C4v+RJAf+Cjt,iv:EPWqSxqMG6QtWPWxn6ynoucFcPpurBGmtFEVBxeX6bU=,tag:iVtA2PgyLfrK7VDo1MHxaQ==,type:str]
list:
    - ENC[AES256_GCM,data:C+/KURasEPcGafsPy56+oflXHGOc,iv:ikm8HyiRISlzuxOmE344j73S+p5jzf9M4UhbfFOS3VA=,tag:fYyho8TN/EErTVna3vfJbg==,type:comment]
    - ENC[AES256_GCM,data:UndHqHAQLM3i6AoY2sCntEEjmU+U/ERImw==,iv:c/kRx9pQ3QfQ/y0b376jH/MzpSmtBhbfYmSL7lIRAAY=,tag:T/9mhjy0wsHeCxDDa5jt5w==,type:comment]
    - name: ENC[AES256_GCM,data:Sw==,iv:dTIHZcNYHG0o5d1OMlmvbW6lBlYQfazdURzu+up6fQM=,tag:Rm7nwJ2kPZgC14MUUDlifQ==,type:str]
      port: ENC[AES256_GCM,data:Sg==,iv:JkBjX0w6CHAO3Yowh3Zotqtzxh/rfYzmhd8Cb+8yPzA=,tag:pNaDRwAFGh0+9vKlxScc5Q==,type:int]
    - !!merge <<:
        #ENC[AES256_GCM,data:GFG5dF/8BcrkNG8IF1yL1RbShYsH,iv:tgFZU7E35+443KHtKbo1/JY9OHgmP2Gh/GMbGNCe3rs=,tag:2TxEX08XlHP0JFT2MyV+vA==,type:comment]
        #ENC[AES256_GCM,data:H9G5bKYRg8ByXspL7Ls46zyHfpmhEnB4hg==,iv:IV+60tIqWzyRBxjZdPWHPbxiPfhtRzZnFx/Q/jX6M34=,tag:FQoXAZv5/1CjT22c5AgRjw==,type:comment]
        name: ENC[AES256_GCM,data:Jw==,iv:Z5OxTJ/PDExGLPTGKE/cuPUKGJVBo2BYsP8aRMzZuW8=,tag:60pZZc24L5rYR5P4wosv1A==,type:str]
        port: ENC[AES256_GCM,data:Kw==,iv:MDy1hj2zif6QfV2tiZMI1hvBjpp96edqfpwTGHhy3VU=,tag:LT3SJS70Lrs6Ejqiv/WpuA==,type:int]
      name: ENC[AES256_GCM,data:rg==,iv:D8V2vjhyGJk/yyuduL24xtPy/3jPwYKc41TUIWOhCWQ=,tag:PAY2seaU09Gkct01iLTT4g==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBRUVRERUlzTVZrRmJiUFlF
            WFdWenNvNHk3YkxNSGszVkQzZWZkWDBqZUg4CmYrZDh1Zi9Eb0l5SFM0ZFNLSVpr
            bjlLZWt3S1ZxNjBKOGlQRDBRZDU2bGcKLS0tIDMrY1NSdFB5ZiszS0lXQ1p4QkhH
            U3V1Q1I4Q0hnc3cwWVVJcDZYQ2wwL1kKsDr98dHCpzylrfHmy4OeLknEof/SmCYl
            WF599FChoADX17YyHJPUK0KdCNZsNuafyfI/RRldNhdL2sKbbGpbUw==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1mth6s8a7ekn3lynzud9gccvl592rmuf26gyynhd7xf2alkx2v9vsrc9x58
    lastmodified: "2026-12-25T09:30:40Z"
    mac: ENC[AES256_GCM,data:wQ8SS+ImMz1iHG6OXPHZV0sZfF+60TIT4CV8Kj9povQWc1btkEqTmO55lXo+xKlHvhQCxpK9g3Drq4dt0dZn9BgiYwzKIUCcNduA6byPQxVY0+gKh5Nao1TAQ/IB1Z6hgks2wwCCrpganzMZLwRxXW2pGobwYN61dOE9DsEoZyQ=,iv:nkmvzmdqg2clX72sN4EABCOHR4l6BfdL1GIMNMMP62s=,tag:xyLSss68Ed9aIk6KbeBWjQ==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.1
