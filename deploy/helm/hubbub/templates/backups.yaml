{{- if and .Values.backups.enabled (not .Values.backups.claim) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "hubbub.name" . }}-backups
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [{{ if .Values.database.secret }}ReadWriteMany{{ else }}ReadWriteOnce{{ end }}]
  {{- with .Values.backups.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backups.size }}
{{- end }}
