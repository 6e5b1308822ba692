{{- with .Values.k0rdent }}
{{- if and .enabled .provider.create (eq .mode "own") }}
# Kept by `helm uninstall`, because ServiceSets can't move to another provider.
apiVersion: k0rdent.mirantis.com/v1beta1
kind: StateManagementProvider
{{ include "convoy.metadata" (dict "root" $ "name" .provider.name "annotations" (dict "helm.sh/resource-policy" "keep")) }}
spec:
  selector:
    matchLabels:
      ksm.k0rdent.mirantis.com/adapter: {{ .provider.name | quote }}
    # Excludes k0rdent's own adapter.
    matchExpressions:
      - {key: ksm.k0rdent.mirantis.com/adapter, operator: DoesNotExist}
  adapter:
    apiVersion: apps/v1
    kind: Deployment
    namespace: {{ $.Release.Namespace | quote }}
    name: convoy
    readinessRule: self.status.readyReplicas > 0
  provisioner:
    - apiVersion: apps/v1
      kind: Deployment
      namespace: projectsveltos
      name: addon-controller
      readinessRule: self.status.readyReplicas > 0
  provisionerCRDs:
    - {group: config.projectsveltos.io, version: v1beta1, resources: [profiles, clustersummaries]}
{{- end }}
{{- if and .enabled .plan }}
{{- $rules := $.Files.Get "files/k0rdent-rules.yaml" | fromYaml }}
{{- $_ := set $rules.metadata "namespace" .namespace }}
---
{{ toYaml $rules }}
{{- end }}
{{- end }}
