{{- if not .Values.peerSecret }}
{{- $name := printf "%s-members" (include "pinfold.name" .) -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
data:
  secret: {{ dig "data" "secret" (randAlphaNum 64 | b64enc) (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- end }}
