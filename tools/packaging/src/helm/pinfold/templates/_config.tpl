{{/* The members' zoo.cfg. The server uses the last line of a key, so extraConfig comes last and may replace maxClientCnxns. */}}
{{- define "pinfold.config" -}}
{{- $own := include "pinfold.ownConfig" . }}
{{- $managed := list "server\\..*" "dynamicConfigFile" "dataLogDir" "(client|secureClient)Port(Address)?" "sslQuorum"
    "admin\\.(enableServer|serverAddress|forceHttps|needClientAuth)" "metricsProvider\\.(className|http.*)" "pinfold\\.allowPlaintext" }}
{{- range without (regexFindAll "(?m)^[\\w.]+" $own -1) "maxClientCnxns" }}
  {{- $managed = append $managed (regexQuoteMeta .) }}
{{- end }}
{{- $extra := regexReplaceAll "\\r\\n?" (.Values.extraConfig | default "") "\n" | trim }}
{{- range splitList "\n" $extra }}
  {{- $key := regexFind "[^=:\\s\\p{Z}\\p{Cf}]+" . }}
  {{- if regexMatch (printf "^(%s)$" (join "|" $managed)) $key }}
    {{- fail (printf "extraConfig cannot set %s, because the chart manages the members' volumes, addresses, TLS and probes. Remove that line." $key) }}
  {{- end }}
{{- end }}
{{- $own }}
{{- with $extra }}
{{ . }}
{{- end }}
{{- end }}

{{- define "pinfold.ownConfig" -}}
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
