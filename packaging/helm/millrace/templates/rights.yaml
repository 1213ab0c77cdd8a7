{{- $global := eq .Values.scope "cluster-wide" }}
{{- $prefix := ternary "Cluster" "" $global }}
{{- if and $global .Values.namespaces }}
{{- fail "namespaces are for scope namespaced: a cluster-wide daemon cares for all of them" }}
{{- end }}
{{- $roles := dict "millrace" (include "millrace.rules" . | fromYamlArray) }}
{{- range $file, $value := dict "adoption" .Values.adoption "cert-manager" .Values.certManager }}
{{- /* An upgrade with --reuse-values lacks a newer value. */}}
{{- if ne (toString $value) "false" }}
{{- $role := index ($.Files.Get (printf "files/%s.yaml" $file) | splitList "\n---\n") 0 | fromYaml }}
{{- $_ := set $roles $role.metadata.name $role.rules }}
{{- end }}
{{- end }}
{{- range $name, $rules := $roles }}
{{- range $namespace := ternary (list "") (include "millrace.namespaces" $ | fromJsonArray) $global }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $prefix }}Role
metadata:
  name: {{ $name }}
  {{- if $namespace }}
  namespace: {{ $namespace }}
  {{- end }}
  labels: {{- include "millrace.labels" $ | nindent 4 }}
rules: {{- toYaml $rules | nindent 0 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $prefix }}RoleBinding
metadata:
  name: {{ $name }}
  {{- if $namespace }}
  namespace: {{ $namespace }}
  {{- end }}
  labels: {{- include "millrace.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $prefix }}Role
  name: {{ $name }}
subjects:
- {{ include "millrace.subject" $ | nindent 2 | trim }}
{{- end }}
{{- end }}
