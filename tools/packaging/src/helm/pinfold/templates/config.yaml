{{- include "pinfold.checkUpgrade" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "pinfold.name" . }}
data:
  zoo.cfg: |
    {{- include "pinfold.config" . | nindent 4 }}
