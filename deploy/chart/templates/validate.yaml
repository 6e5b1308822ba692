{{- /* Rejects combinations of values that values.schema.json can't explain. */}}
{{- $values := .Values }}
{{- if not (or (include "convoy.isClusterWide" .) $values.recovery.enabled) }}
{{- fail "no controller is enabled; set releases.enabled, k0rdent.enabled or recovery.enabled" }}
{{- end }}
{{- if and $values.rbac.clusterAdmin $values.rbac.namespaces }}
{{- fail "rbac.clusterAdmin and rbac.namespaces are mutually exclusive; remove one of them" }}
{{- end }}
{{- if and $values.rbac.clusterAdmin (not (include "convoy.isClusterWide" .)) }}
{{- fail "the recovery engine does not use rbac.clusterAdmin; remove it" }}
{{- end }}
{{- if and (or $values.monitoring.podMonitor.enabled $values.monitoring.alerts.enabled) (not (include "convoy.isClusterWide" .)) }}
{{- fail "on its own, the recovery engine serves /metrics on its API, with its own tokens; disable monitoring.podMonitor and monitoring.alerts" }}
{{- end }}
{{- if $values.k0rdent.enabled }}
  {{- if $values.rbac.namespaces }}
  {{- fail "k0rdent.enabled needs Secrets and ConfigMaps in all namespaces; remove rbac.namespaces" }}
  {{- end }}
  {{- if and (eq $values.k0rdent.mode "own") (eq $values.k0rdent.namespace .Release.Namespace) }}
  {{- fail "k0rdent treats an adapter in its namespace as its own; choose another --namespace" }}
  {{- end }}
  {{- if and (eq $values.k0rdent.mode "observe") $values.k0rdent.plan }}
  {{- fail "k0rdent.mode observe and k0rdent.plan are mutually exclusive; remove one of them" }}
  {{- end }}
{{- end }}
{{- if $values.recovery.enabled }}
  {{- if not $values.recovery.namespaces }}
  {{- fail "recovery needs a namespace to work in; set recovery.namespaces" }}
  {{- end }}
  {{- range $values.recovery.namespaces }}
    {{- if or (hasPrefix "kube-" .) (eq . $.Release.Namespace) }}
    {{- fail (printf "convoy never rolls back in kube-* or its own namespace; remove %s from recovery.namespaces" .) }}
    {{- end }}
  {{- end }}
  {{- if and (include "convoy.hasSqlite" .) (ne (include "convoy.replicas" .) "1") }}
  {{- fail "SQLite supports only one replica; set recovery.store to redis, or remove replicas" }}
  {{- end }}
  {{- if semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version }}
  {{- fail "recovery needs Kubernetes 1.30 or newer, for the admission policy that restricts its patches" }}
  {{- end }}
{{- end }}
{{- $reserved := (.Files.Get "files/reserved-flags.yaml" | fromYaml).flags }}
{{- range $values.extraArgs }}
  {{- if has (splitList "=" . | first) $reserved }}
  {{- fail (printf "extraArgs must not contain %s, because the chart sets it; use the value for it instead" .) }}
  {{- end }}
{{- end }}
