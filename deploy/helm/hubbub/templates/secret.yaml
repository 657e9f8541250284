{{- if and .Values.database.secret (not .Values.cluster.secret) }}
{{- $stored := dig "data" .Values.cluster.key "" (lookup "v1" "Secret" .Release.Namespace (include "hubbub.name" .)) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "hubbub.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
  annotations:
    # The database admits only nodes that know it, also after a reinstallation.
    helm.sh/resource-policy: keep
data:
  {{ .Values.cluster.key }}: {{ $stored | default (randAlphaNum 48 | b64enc) }}
{{- end }}
