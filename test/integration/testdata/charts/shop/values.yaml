global:
  imageRegistry: docker.io
replicaCount: 1
auth:
  password: ""
env: {}
replica:
  enabled: true
