apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {password: hunter2, user: admin}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: connection}
data: {dsn: "postgres://admin:hunter2@db"}
