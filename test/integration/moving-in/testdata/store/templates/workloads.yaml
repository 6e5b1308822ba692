{{- range $kind := list "Deployment" "StatefulSet" }}
---
apiVersion: apps/v1
kind: {{ $kind }}
metadata:
  name: {{ $.Release.Name }}
  labels: {{- include "store.labels" $ | nindent 4 }}
spec:
  {{- if eq $kind "StatefulSet" }}
  replicas: 0
  serviceName: {{ $.Release.Name }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  {{- else }}
  replicas: {{ $.Values.replicas }}
  {{- end }}
  selector:
    matchLabels: {{- include "store.selector" $ | nindent 6 }}
  template:
    metadata:
      labels: {{- include "store.labels" $ | nindent 8 }}
      annotations:
        checksum/service: {{ include (print $.Template.BasePath "/service.yaml") $ | sha256sum }}
    spec:
      securityContext: {}
      containers:
        - name: app
          image: app:1
          ports: [{name: http, containerPort: 8080}]
          resources: {requests: {cpu: 0.1}}
          envFrom: [{secretRef: {name: {{ $.Release.Name }}}}]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: FIRST, value: "1"}
            - {name: SECOND, value: ""}
{{- end }}
