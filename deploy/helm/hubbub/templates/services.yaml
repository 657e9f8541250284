apiVersion: v1
kind: Service
metadata:
  name: {{ include "hubbub.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "hubbub.selector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "hubbub.name" . }}-peers
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  # A node becomes ready only after it has reached the others.
  publishNotReadyAddresses: true
  selector:
    {{- include "hubbub.selector" . | nindent 4 }}
  ports:
    - name: peers
      port: 7400
      protocol: UDP
    - name: admin
      port: 8081
