apiVersion: v1
kind: Service
metadata: {{- include "common.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  selector: {{- include "common.selector" . | nindent 4 }}
  ports:
    - port: {{ .Values.port }}
