apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "store.labels" . | nindent 4 }}
  annotations:
spec:
  selector: {{- include "store.selector" . | nindent 4 }}
  ports: [{name: http, port: 80, targetPort: http, nodePort: null}]
