{{- range $name, $hook := dict "install" "pre-install" "migrate" "post-install,post-upgrade" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  annotations: {helm.sh/hook: {{ quote $hook }}}
{{- end }}
