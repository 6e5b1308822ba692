{{- if .Values.recovery.enabled }}
{{- $policy := print "convoy-recovery." .Release.Namespace }}
# Limits the operator's patches of Deployments to rollbacks. RBAC alone would let it run any code in their pods.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
{{ include "convoy.metadata" (dict "root" . "name" $policy) }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [deployments]}
  matchConditions:
    - name: operator
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:convoy'
    {{- if .Values.rbac.clusterAdmin }}
    - name: rollback
      expression: request.options.?fieldManager.orValue('') == 'convoy-recovery'
    {{- end }}
  {{- .Files.Get "files/recovery-policy.yaml" | fromYaml | toYaml | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
{{ include "convoy.metadata" (dict "root" . "name" $policy) }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
{{- $permissions := (.Files.Get "files/permissions.yaml" | fromYaml).recovery }}
{{- $rules := concat $permissions.common (eq .Values.recovery.probeVia "apiserver" | ternary $permissions.apiServerProbes list) }}
{{- range uniq .Values.recovery.namespaces }}
---
{{ include "convoy.boundRole" (dict "root" $ "name" "convoy-recovery" "namespace" . "rules" $rules) }}
{{- end }}
---
apiVersion: v1
kind: Service
{{ include "convoy.metadata" (dict "root" . "name" "convoy-recovery" "namespace" .Release.Namespace) }}
spec:
  selector: {{- include "convoy.selectorLabels" . | nindent 4 }}
  ports:
    - {name: http, port: 8000, targetPort: recovery}
{{- if include "convoy.hasSqlite" . }}
---
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "convoy.metadata" (dict "root" . "name" "convoy-recovery" "namespace" .Release.Namespace "annotations" (dict "helm.sh/resource-policy" "keep")) }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.recovery.persistence.storageClass }}
  storageClassName: {{ . | quote }}
  {{- end }}
  resources:
    requests: {storage: {{ .Values.recovery.persistence.size }}}
{{- end }}
{{- end }}
