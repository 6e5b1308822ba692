{{/* Labels of every object. `convoy uninstall` finds the objects by the second. */}}
{{- define "convoy.labels" -}}
app.kubernetes.io/name: convoy
convoy.kumodo.io/operator-namespace: {{ .Release.Namespace | quote }}
{{- end }}

{{- define "convoy.selectorLabels" -}}
app.kubernetes.io/name: convoy
app.kubernetes.io/component: operator
{{- end }}

{{/* The metadata of an object. Takes a dict of root and name, and optionally namespace, labels and annotations. */}}
{{- define "convoy.metadata" -}}
metadata:
  name: {{ .name | quote }}
  {{- with .namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  labels: {{- merge (include "convoy.labels" .root | fromYaml) (.labels | default dict) (.root.Values.commonLabels | default dict) | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* A binding of a role to the operator. Takes a dict of root, name, kind and role, and optionally namespace. */}}
{{- define "convoy.binding" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if .namespace }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
{{ include "convoy.metadata" . }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ .kind }}
  name: {{ .role }}
subjects:
  - kind: ServiceAccount
    name: convoy
    namespace: {{ .root.Release.Namespace | quote }}
{{- end }}

{{/* A Role, bound to the operator. Takes a dict of root, name, namespace and rules. */}}
{{- define "convoy.boundRole" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "convoy.metadata" . }}
rules: {{- toYaml .rules | nindent 2 }}
---
{{ include "convoy.binding" (merge (dict "kind" "Role" "role" .name) .) }}
{{- end }}

{{/* The following helpers return "true" or "". The recovery engine alone needs no CRDs and no cluster-wide permissions. */}}
{{- define "convoy.isClusterWide" -}}
{{ if or .Values.releases.enabled .Values.k0rdent.enabled }}true{{ end }}
{{- end }}

{{- define "convoy.hasApi" -}}
{{ if and .Values.aggregatedApi.enabled (include "convoy.isClusterWide" .) }}true{{ end }}
{{- end }}

{{- define "convoy.hasSqlite" -}}
{{ if and .Values.recovery.enabled (eq .Values.recovery.store "sqlite") }}true{{ end }}
{{- end }}

{{- define "convoy.replicas" -}}
{{ if .Values.replicas }}{{ int .Values.replicas }}{{ else if include "convoy.hasSqlite" . }}1{{ else }}2{{ end }}
{{- end }}

{{- define "convoy.image" -}}
{{- with .Values.image -}}
{{ .repository }}:{{ .tag | default $.Chart.AppVersion }}{{ with .digest }}@{{ . }}{{ end }}
{{- end }}
{{- end }}

{{/* The container's ports, as a YAML list. */}}
{{- define "convoy.ports" -}}
- {name: health, containerPort: 8080}
{{- if include "convoy.hasApi" . }}
- {name: api, containerPort: 6443}
{{- end }}
{{- if .Values.recovery.enabled }}
- {name: recovery, containerPort: 8000}
{{- end }}
{{- end }}

{{/* The operator's command line, as a YAML list. */}}
{{- define "convoy.args" -}}
{{- $controllers := .Values.releases.enabled | ternary (list "release" "observer") list }}
{{- if .Values.k0rdent.enabled }}{{ $controllers = append $controllers "services" }}{{ end }}
{{- if .Values.recovery.enabled }}{{ $controllers = append $controllers "recovery" }}{{ end -}}
- operator
- --controllers={{ join "," $controllers }}
- --namespace={{ .Release.Namespace }}
- --health-bind-address=:8080
- --cache-dir=/cache
{{- if include "convoy.isClusterWide" . }}
- --owner-deployment=convoy
{{- if .Values.k0rdent.enabled }}
- --k0rdent-namespace={{ .Values.k0rdent.namespace }}
{{- if eq .Values.k0rdent.mode "observe" }}
- --services-mode=observe
{{- end }}
{{- if .Values.k0rdent.plan }}
- --services-plan
{{- end }}
{{- end }}
- {{ eq (include "convoy.replicas" .) "1" | ternary "--leader-elect" "--shards=16" }}
- {{ .Values.aggregatedApi.enabled | ternary "--aggregated-api-bind-address=:6443" "--no-aggregated-api" }}
- {{ .Values.rbac.clusterAdmin | ternary "--cluster-admin" (print "--default-service-account=" .Values.defaultServiceAccount) }}
{{- with .Values.rbac.namespaces }}
- --release-namespaces={{ uniq . | join "," }}
{{- end }}
{{- if eq .Values.ruleSets "none" }}
- --rule-sets=none
{{- end }}
{{- else }}
- --no-aggregated-api
{{- end }}
{{- range .Values.extraArgs }}
- {{ quote . }}
{{- end }}
{{- end }}
