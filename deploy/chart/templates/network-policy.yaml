{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "convoy.metadata" (dict "root" . "name" "convoy" "namespace" .Release.Namespace) }}
spec:
  podSelector:
    matchLabels: {{- include "convoy.selectorLabels" . | nindent 6 }}
  {{- with .Values.networkPolicy.egress }}
  policyTypes: [Ingress, Egress]
  egress: {{- toYaml . | nindent 4 }}
  {{- else }}
  policyTypes: [Ingress]
  {{- end }}
  ingress:
    {{- range include "convoy.ports" . | fromYamlArray }}
    - ports: [{port: {{ .containerPort }}, protocol: TCP}]
      {{- with get $.Values.networkPolicy.from .name }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
{{- end }}
