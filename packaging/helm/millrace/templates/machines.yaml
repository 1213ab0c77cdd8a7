{{- if and (eq .Values.scope "cluster-wide") .Values.machines }}
{{- range .Files.Get "files/machines.yaml" | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- /* A role that an uninstalled release has kept is used as it is. Helm would refuse to take it over. */}}
{{- $found := and $object.metadata.annotations (lookup $object.apiVersion $object.kind "" $object.metadata.name) | default dict }}
{{- $owner := list (dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" $found) (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $found) }}
{{- if or (not $found) (deepEqual $owner (list $.Release.Namespace $.Release.Name)) }}
---
apiVersion: {{ $object.apiVersion }}
kind: {{ $object.kind }}
metadata: {{- toYaml $object.metadata | nindent 2 }}
{{- with $object.rules }}
rules: {{- toYaml . | nindent 0 }}
{{- end }}
{{- with $object.roleRef }}
roleRef: {{- toYaml . | nindent 2 }}
subjects:
- {{ include "millrace.subject" $ | nindent 2 | trim }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
