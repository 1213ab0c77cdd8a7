{{- if .Values.monitoring }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: millrace-dashboard
  namespace: {{ .Release.Namespace }}
  labels: {{- include "millrace.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  millrace.json: {{ .Files.Get "files/monitoring/dashboard.json" | toJson }}
{{- range $path, $_ := .Files.Glob "files/monitoring/*.yaml" }}
{{- $text := $.Files.Get $path }}
{{- with $.Values.manualUrl }}
{{- $text = regexReplaceAll "file:///usr/share/doc/millrace/manual(/[a-z-]+)\\.md" $text (print (trimSuffix "/" .) "${1}.html") }}
{{- end }}
{{- $object := fromYaml $text }}
{{- if $.Capabilities.APIVersions.Has (printf "%s/%s" $object.apiVersion $object.kind) }}
---
apiVersion: {{ $object.apiVersion }}
kind: {{ $object.kind }}
metadata:
  name: {{ $object.metadata.name }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "millrace.labels" $ | nindent 4 }}
spec: {{- toYaml $object.spec | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
