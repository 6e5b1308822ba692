{{- /* Limits the operator's writes of Secrets to its own, and those of its APIService to the caBundle. */}}
{{- $isServed := semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
{{- if and .Values.admissionPolicy.enabled $isServed (include "convoy.isClusterWide" .) (not .Values.rbac.clusterAdmin) }}
{{- range (.Files.Get "files/operator-policy.json" | replace "NAMESPACE" .Release.Namespace | fromJson).items }}
---
apiVersion: {{ .apiVersion }}
kind: {{ .kind }}
{{ include "convoy.metadata" (dict "root" $ "name" .metadata.name) }}
spec: {{- toYaml .spec | nindent 2 }}
{{- end }}
{{- end }}
