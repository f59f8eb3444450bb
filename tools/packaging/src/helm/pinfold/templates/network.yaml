{{- $name := include "pinfold.name" . -}}
{{- $port := include "pinfold.clientPort" . -}}
# For clients: {{ $name }}:{{ $port }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "pinfold.metadata" .Values.service }}
spec:
  selector:
    app: {{ $name }}
  ports:
    - name: client
      port: {{ $port }}
---
# For the members and for Prometheus, which have to find each member even if it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  {{- include "pinfold.metadata" (.Values.service).headless }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: {{ $name }}
  ports:
    - name: peer
      port: 2888
    {{- if .Values.prometheus.enabled }}
    - name: metrics
      port: 7000
    {{- end }}
---
# Only members reach the peer port, and only the namespace of Prometheus reaches the metrics port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  podSelector:
    matchLabels:
      app: {{ $name }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: {{ $port }}
      {{- $namespaces := include "pinfold.clientNamespaces" . | fromJsonArray }}
      {{- if not (has "*" $namespaces) }}
      from:
        - podSelector: {}
        {{- range $namespaces }}
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ quote . }}
        {{- end }}
      {{- end }}
    - ports:
        - port: 2888
      from:
        - podSelector:
            matchLabels:
              app: {{ $name }}
    {{- if .Values.prometheus.enabled }}
    - ports:
        - port: 7000
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ .Values.prometheus.namespace | quote }}
    {{- end }}
