{{/* Objects are called millrace, whatever the release is called: two daemons that care for the same namespace would not know of
     each other, so Helm refuses the second one. */}}
{{- define "millrace.labels" -}}
app.kubernetes.io/name: millrace
{{- end }}

{{- define "millrace.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end }}
{{- end }}

{{/* Its own namespace first. */}}
{{- define "millrace.namespaces" -}}
{{ prepend .Values.namespaces .Release.Namespace | uniq | toJson }}
{{- end }}

{{/* The rules of the daemon: the file that kustomize has as well, and the rights for routes and builds. */}}
{{- define "millrace.rules" -}}
{{- $role := index (.Files.Get "files/rights.yaml" | splitList "\n---\n") 0 | fromYaml }}
{{- $rules := $role.rules }}
{{- if eq .Values.platform "openshift" }}
{{- range concat (.Files.Get "files/routes.yaml" | fromYamlArray) (.Files.Get "files/builds.yaml" | fromYamlArray) (.Files.Get "files/aliases.yaml" | fromYamlArray) }}
{{- $rules = append $rules .value }}
{{- end }}
{{- end }}
{{- toYaml $rules }}
{{- end }}

{{/* millraced.yaml. */}}
{{- define "millrace.settings" -}}
{{- $platform := dict "lease" (dict "name" "millrace") }}
{{- if .Values.namespaces }}
{{- $_ := set $platform "namespaces" (include "millrace.namespaces" . | fromJsonArray) }}
{{- end }}
{{- $http := dict "address" "::" "port" 8085 }}
{{- $settings := dict "platform" .Values.platform "platform_config" $platform "state" ":memory:" "resources" "/etc/millrace/resources.d" "http" $http }}
{{- mergeOverwrite $settings (deepCopy .Values.settings) | toYaml }}
{{- end }}

{{- define "millrace.subject" -}}
kind: ServiceAccount
name: millrace
namespace: {{ .Release.Namespace }}
{{- end }}
