{{/* The release's name, if it contains "pinfold". Otherwise a suffix keeps the objects apart from those of a parent chart. */}}
{{- define "pinfold.name" -}}
{{ .Release.Name }}{{ if not (contains "pinfold" .Release.Name) }}-pinfold{{ end }}
{{- end }}

{{- define "pinfold.clientPort" -}}
{{ if .Values.tlsSecret }}2281{{ else }}2181{{ end }}
{{- end }}

{{/* The connect string that names each member, for clients in any namespace. */}}
{{- define "pinfold.memberAddresses" -}}
{{- $name := include "pinfold.name" . -}}
{{- range until (int .Values.members) }}
  {{- if . }},{{ end }}{{ $name }}-{{ . }}.{{ $name }}-members.{{ $.Release.Namespace }}:{{ include "pinfold.clientPort" $ }}
{{- end }}
{{- end }}

{{/* "default" would replace 0 too, and the value is missing after "helm upgrade --reuse-values" of an older chart. */}}
{{- define "pinfold.drainSeconds" -}}
{{ if kindIs "invalid" .Values.drainSeconds }}120{{ else }}{{ int .Values.drainSeconds }}{{ end }}
{{- end }}

{{/* A released chart gives its version to an image that has neither a tag nor a digest. */}}
{{- define "pinfold.image" -}}
{{ .Values.image }}{{ if and .Chart.AppVersion (not (contains ":" (base .Values.image))) }}:{{ .Chart.AppVersion }}{{ end }}
{{- end }}

{{/* Empty for the namespace's default account. "helm upgrade --reuse-values" can leave out any value that an older chart lacks. */}}
{{- define "pinfold.serviceAccount" -}}
{{- with .Values.serviceAccount }}
  {{- if .name }}{{ .name }}{{ else if .create }}{{ include "pinfold.name" $ }}{{ end }}
{{- end }}
{{- end }}

{{/* The labels and annotations in a group of values, as further lines of an object's metadata. */}}
{{- define "pinfold.metadata" -}}
{{- range $key, $value := pick (. | default dict) "labels" "annotations" }}
  {{- with $value }}{{ dict $key . | toYaml | nindent 2 }}{{ end }}
{{- end }}
{{- end }}

{{/* Every advice to set a value includes this sentence, because "helm upgrade --set" alone resets all other values of the release. */}}
{{- define "pinfold.howToSet" -}}
Unless your helm upgrade command passes all of your values, keep them by adding --reset-then-reuse-values --set '{{ . }}' (Helm 3.14 or newer).
{{- end }}
