{{- if and .Values.drill.enabled (not .Values.drill.secret) }}
{{- $name := include "hubbub.drillSecret" . }}
{{- $stored := dig "data" "secret" "" (lookup "v1" "Secret" .Release.Namespace $name) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
data:
  secret: {{ $stored | default (randAlphaNum 48 | b64enc) }}
{{- end }}
