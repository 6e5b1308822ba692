{{- /* There is no check for the Prometheus Operator's CRDs: with one, `helm template` would never print these objects. */}}
{{- $namespace := .Release.Namespace }}
{{- with .Values.monitoring.podMonitor }}
{{- if .enabled }}
apiVersion: v1
kind: ServiceAccount
{{ include "convoy.metadata" (dict "root" $ "name" "convoy-metrics" "namespace" $namespace) }}
automountServiceAccountToken: false
---
# A PodMonitor can take a token only from a Secret.
apiVersion: v1
kind: Secret
{{ include "convoy.metadata" (dict "root" $ "name" "convoy-metrics" "namespace" $namespace "annotations" (dict "kubernetes.io/service-account.name" "convoy-metrics")) }}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
{{ include "convoy.metadata" (dict "root" $ "name" "convoy-metrics") }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: convoy-metrics-reader}
subjects:
  - {kind: ServiceAccount, name: convoy-metrics, namespace: {{ $namespace | quote }}}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "convoy.metadata" (dict "root" $ "name" "convoy" "namespace" $namespace "labels" .labels) }}
spec:
  selector:
    matchLabels: {{- include "convoy.selectorLabels" $ | nindent 6 }}
  podMetricsEndpoints:
    - interval: {{ .interval }}
      {{- if include "convoy.hasApi" $ }}
      port: api
      scheme: https
      tlsConfig:
        serverName: convoy.{{ $namespace }}.svc
        ca:
          secret: {name: convoy-aggregated-api, key: ca.crt}
      {{- else }}
      port: health
      {{- end }}
      authorization:
        credentials: {name: convoy-metrics, key: token}
      # Keeps the label `namespace` of a Release, instead of the pod's.
      honorLabels: true
      relabelings:
        - {action: replace, targetLabel: job, replacement: convoy}
{{- end }}
{{- end }}
{{- with .Values.monitoring.alerts }}
{{- if .enabled }}
{{- $values := . }}
{{- $group := first ($.Files.Get "files/alerts.yaml" | fromYaml).groups }}
{{- $rules := list }}
{{- range $group.rules }}
  {{- if not (has .alert ($values.disabled | default list)) }}
    {{- $_ := mergeOverwrite .labels ($values.ruleLabels | default dict) }}
    {{- if $values.runbookUrl }}{{ $_ := set .annotations "runbook_url" (replace "%s" .alert $values.runbookUrl) }}{{ end }}
    {{- $rules = append $rules . }}
  {{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "convoy.metadata" (dict "root" $ "name" "convoy" "namespace" $namespace "labels" .labels) }}
spec:
  groups:
    - name: {{ $group.name }}
      rules: {{- toYaml $rules | nindent 8 }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.grafanaDashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
{{ include "convoy.metadata" (dict "root" $ "name" "convoy-grafana-dashboard" "namespace" $namespace "labels" .labels "annotations" .annotations) }}
data:
  convoy.json: {{ $.Files.Get "files/grafana-dashboard.json" | fromJson | toJson | quote }}
{{- end }}
{{- end }}
