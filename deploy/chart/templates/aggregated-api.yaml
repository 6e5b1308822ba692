{{- if include "convoy.hasApi" . }}
apiVersion: v1
kind: Service
{{ include "convoy.metadata" (dict "root" . "name" "convoy" "namespace" .Release.Namespace) }}
spec:
  selector: {{- include "convoy.selectorLabels" . | nindent 4 }}
  ports:
    - {name: api, port: 443, targetPort: api}
---
# The operator injects and rotates the caBundle.
apiVersion: apiregistration.k8s.io/v1
kind: APIService
{{ include "convoy.metadata" (dict "root" . "name" "v1alpha1.subresources.convoy.kumodo.io") }}
spec:
  group: subresources.convoy.kumodo.io
  version: v1alpha1
  groupPriorityMinimum: 1000
  versionPriority: 15
  service: {name: convoy, namespace: {{ .Release.Namespace | quote }}, port: 443}
{{- end }}
