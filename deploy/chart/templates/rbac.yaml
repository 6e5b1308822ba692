apiVersion: v1
kind: ServiceAccount
{{ include "convoy.metadata" (dict "root" . "name" "convoy" "namespace" .Release.Namespace "annotations" .Values.serviceAccount.annotations) }}
{{- if include "convoy.isClusterWide" . }}
{{- $permissions := .Files.Get "files/permissions.yaml" | fromYaml }}

{{- $features := list "common" }}
{{- if .Values.releases.enabled }}
  {{- $features = concat $features (list "release" "observer") }}
  {{- if eq .Values.ruleSets "shipped" }}{{ $features = append $features "shippedRuleSets" }}{{ end }}
{{- end }}
{{- if .Values.k0rdent.enabled }}
  {{- $features = append $features "services" }}
  {{- if eq .Values.k0rdent.mode "own" }}{{ $features = append $features "servicesOwn" }}{{ end }}
  {{- if .Values.k0rdent.plan }}{{ $features = append $features "servicesPlan" }}{{ end }}
{{- end }}
{{- if .Values.aggregatedApi.enabled }}{{ $features = append $features "aggregatedApi" }}{{ end }}

{{- $clusterRules := list }}
{{- $namespaceRules := list }}
{{- range $features }}
  {{- $clusterRules = concat $clusterRules (get $permissions.cluster .) }}
  {{- $namespaceRules = concat $namespaceRules (get $permissions.namespace . | default list) }}
{{- end }}

{{- /* ServiceAccounts are listed by name, because impersonating all of them is equivalent to cluster-admin. */}}
{{- $impersonation := dict "apiGroups" (list "") "resources" (list "serviceaccounts") "verbs" (list "impersonate") }}
{{- $accounts := prepend (.Values.rbac.impersonate | default list) .Values.defaultServiceAccount | uniq }}
{{- if not (has "*" $accounts) }}{{ $_ := set $impersonation "resourceNames" $accounts }}{{ end }}
{{- $tenantRules := append $permissions.sources $impersonation }}
{{- if not .Values.rbac.namespaces }}{{ $clusterRules = concat $clusterRules $tenantRules }}{{ end }}

{{- range .Values.rbac.read }}
  {{- $parts := splitn "." 2 . }}
  {{- $rule := dict "apiGroups" (list $parts._1) "resources" (list $parts._0) "verbs" (list "get" "list" "watch") }}
  {{- $clusterRules = append $clusterRules $rule }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "convoy.metadata" (dict "root" . "name" "convoy-operator") }}
rules: {{- toYaml $clusterRules | nindent 2 }}
---
{{ include "convoy.binding" (dict "root" . "name" "convoy-operator" "kind" "ClusterRole" "role" "convoy-operator") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "convoy.metadata" (dict "root" . "name" "convoy-operator-reads") }}
aggregationRule:
  clusterRoleSelectors:
    - matchLabels:
        convoy.kumodo.io/aggregate-to-operator: "true"
---
{{ include "convoy.binding" (dict "root" . "name" "convoy-operator-reads" "kind" "ClusterRole" "role" "convoy-operator-reads") }}
{{- if .Values.rbac.clusterAdmin }}
---
{{ include "convoy.binding" (dict "root" . "name" "convoy-cluster-admin" "kind" "ClusterRole" "role" "cluster-admin") }}
{{- end }}
---
{{ include "convoy.boundRole" (dict "root" . "name" "convoy-operator" "namespace" .Release.Namespace "rules" $namespaceRules) }}
{{- range .Values.rbac.namespaces | default list | uniq }}
---
{{ include "convoy.boundRole" (dict "root" $ "name" "convoy-releases" "namespace" . "rules" $tenantRules) }}
{{- end }}
{{- if .Values.aggregatedApi.enabled }}
---
{{ include "convoy.binding" (dict "root" . "name" "convoy-authentication-reader" "namespace" "kube-system" "kind" "Role" "role" "extension-apiserver-authentication-reader") }}
{{- end }}
{{- range list "view" "edit" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{- $labels := dict (print "rbac.authorization.k8s.io/aggregate-to-" .) (toString $.Values.rbac.aggregateToDefaultRoles) }}
{{ include "convoy.metadata" (dict "root" $ "name" (print "convoy-" .) "labels" $labels) }}
rules: {{- get $permissions.users . | toYaml | nindent 2 }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "convoy.metadata" (dict "root" . "name" "convoy-metrics-reader") }}
rules: {{- toYaml $permissions.users.metrics | nindent 2 }}
{{- end }}
