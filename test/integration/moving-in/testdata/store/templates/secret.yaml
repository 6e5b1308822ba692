{{- $old := dict }}
{{- if .Values.keepPassword }}{{ $old = lookup "v1" "Secret" .Release.Namespace .Release.Name }}{{ end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "store.labels" . | nindent 4 }}
data:
  password: {{ dig "data" "password" (randAlphaNum 16 | b64enc) $old | quote }}
