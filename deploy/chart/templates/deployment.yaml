{{- $hasSqlite := include "convoy.hasSqlite" . }}
{{- $env := list }}
{{- with .Values.recovery }}
  {{- if .enabled }}
    {{- $env = list (dict "name" "PORT" "value" "8000") (dict "name" "ALLOWED_NAMESPACES" "value" (uniq .namespaces | join ",")) (dict "name" "RECOVERY_STORE" "value" .store) }}
    {{- if $hasSqlite }}{{ $env = append $env (dict "name" "SQLITE_PATH" "value" "/data/recovery.db") }}{{ end }}
    {{- if eq .probeVia "apiserver" }}{{ $env = append $env (dict "name" "PROBE_VIA" "value" .probeVia) }}{{ end }}
  {{- end }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
{{ include "convoy.metadata" (dict "root" . "name" "convoy" "namespace" .Release.Namespace) }}
spec:
  replicas: {{ include "convoy.replicas" . }}
  strategy:
    {{- if $hasSqlite }}
    # A new pod can't open the database while the old one holds its lock.
    type: Recreate
    {{- else }}
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
    {{- end }}
  selector:
    matchLabels: {{- include "convoy.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "convoy.selectorLabels" . | fromYaml) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: convoy
      enableServiceLinks: false
      terminationGracePeriodSeconds: 45
      {{- with .Values.podSecurityContext }}
      securityContext: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName" }}
      {{- with get $.Values $key }}
      {{ $key }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      containers:
        - name: operator
          image: {{ include "convoy.image" . | quote }}
          {{- with .Values.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          args: {{- include "convoy.args" . | nindent 12 }}
          {{- with concat $env (.Values.extraEnv | default list) }}
          env: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- if .Values.recovery.enabled }}
          envFrom:
            - secretRef: {name: convoy-recovery}
          {{- end }}
          ports: {{- include "convoy.ports" . | nindent 12 }}
          startupProbe:
            httpGet: {path: /livez, port: health}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /livez, port: health}
            periodSeconds: 20
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 5
          {{- with .Values.resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            runAsNonRoot: true
            seccompProfile: {type: RuntimeDefault}
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: cache, mountPath: /cache}
            - {name: tmp, mountPath: /tmp}
            {{- if $hasSqlite }}
            - {name: data, mountPath: /data}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: cache
          emptyDir: {sizeLimit: 4Gi}
        - name: tmp
          emptyDir: {sizeLimit: 1Gi}
        {{- if $hasSqlite }}
        - name: data
          persistentVolumeClaim: {claimName: convoy-recovery}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- if and .Values.podDisruptionBudget.enabled (ne (include "convoy.replicas" .) "1") }}
---
# Keeps one replica running: an unavailable aggregated API blocks namespace deletion.
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "convoy.metadata" (dict "root" . "name" "convoy" "namespace" .Release.Namespace) }}
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "convoy.selectorLabels" . | nindent 6 }}
{{- end }}
