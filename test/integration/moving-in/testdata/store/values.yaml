replicas: 1
keepPassword: true
