{{- if (.Values.serviceAccount).create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "pinfold.serviceAccount" . | quote }}
  {{- include "pinfold.metadata" .Values.serviceAccount }}
{{- end }}
