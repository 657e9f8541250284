{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "hubbub.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "hubbub.selector" . | nindent 6 }}
  # Egress stays open: webhooks, Web Push and link previews go anywhere.
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8080
      {{- with .Values.networkPolicy.clientsFrom }}
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: hubbub-test
              app.kubernetes.io/instance: {{ $.Release.Name }}
        # A drill on one node talks through all.
        - podSelector:
            matchLabels:
              {{- include "hubbub.selector" $ | nindent 14 }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports:
        - port: 7400
          protocol: UDP
      from:
        - podSelector:
            matchLabels:
              {{- include "hubbub.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.metricsFrom }}
    - ports:
        - port: 8081
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
