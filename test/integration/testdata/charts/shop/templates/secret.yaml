apiVersion: v1
kind: Secret
metadata: {{- include "common.metadata" . | nindent 2 }}
data:
  password: {{ required "auth.password is required" .Values.auth.password | b64enc | quote }}
  {{- $existing := lookup "v1" "Secret" .Release.Namespace (include "common.fullname" .) }}
  cookie: {{ dig "data" "cookie" (randAlphaNum 16 | b64enc) $existing | quote }}
