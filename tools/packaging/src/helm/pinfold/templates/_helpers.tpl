{{/* The release's name, if it contains "pinfold". Otherwise a suffix keeps the objects apart from those of a parent chart. */}}
{{- define "pinfold.name" -}}
{{ .Release.Name }}{{ if not (contains "pinfold" .Release.Name) }}-pinfold{{ end }}
{{- end }}

{{- define "pinfold.clientPort" -}}
{{ if .Values.tlsSecret }}2281{{ else }}2181{{ end }}
{{- end }}

{{- define "pinfold.config" -}}
{{- $name := include "pinfold.name" . -}}
dataDir=/var/lib/pinfold
{{- if .Values.tlsSecret }}
secureClientPort=2281
sslQuorum=true
{{- range list "ssl" "ssl.quorum" }}
{{ . }}.keyStore.location=/etc/pinfold-tls/tls.crt
pinfold.{{ . }}.keyFile=/etc/pinfold-tls/tls.key
{{ . }}.trustStore.location=/etc/pinfold-tls/ca.crt
{{- end }}
{{- else }}
clientPort=2181
pinfold.allowPlaintext=all
{{- end }}
# Behind a proxy or a service mesh, all clients have the same address. The heap still limits their number.
maxClientCnxns=0
admin.serverPort=8080
{{- if .Values.prometheus.enabled }}
metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
metricsProvider.httpHost=0.0.0.0
metricsProvider.httpPort=7000
{{- end }}
pinfold.peerSecretFile=/etc/pinfold-members/secret
{{- range until (int .Values.members) }}
server.{{ add1 . }}={{ $name }}-{{ . }}.{{ $name }}-members:2888:3888
{{- end }}
{{- end }}

{{/* Refuses the changes that a rolling restart cannot make. */}}
{{- define "pinfold.checkUpgrade" -}}
{{- $name := include "pinfold.name" . }}
{{- with dig "data" "zoo.cfg" "" (lookup "v1" "ConfigMap" .Release.Namespace $name) }}
  {{- $members := len (regexFindAll "(?m)^server\\." . -1) }}
  {{- if ne $members (int $.Values.members) }}
    {{- fail (printf "The ensemble has %d members, and an upgrade cannot change that to %d. Set members=%d, or first follow \"Change the number of members\" in docs/operations/containers.md." $members (int $.Values.members) $members) }}
  {{- end }}
  {{- $pods := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
  {{- if and $pods (eq (contains "sslQuorum=true" .) (empty $.Values.tlsSecret)) }}
    {{- fail (printf "Members with and without TLS cannot talk to each other. To turn TLS on or off, first stop all members with: kubectl scale statefulset %s --replicas=0" $name) }}
  {{- end }}
{{- end }}
{{- end }}
