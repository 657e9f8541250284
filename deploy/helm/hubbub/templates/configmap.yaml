apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "hubbub.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
data:
  hubbub.toml: |
    {{- include "hubbub.config" . | trim | nindent 4 }}
