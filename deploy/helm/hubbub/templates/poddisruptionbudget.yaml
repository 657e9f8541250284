{{- if gt (int (include "hubbub.replicas" .)) 1 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "hubbub.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # A pod that is not ready must not hold up the draining of its machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "hubbub.selector" . | nindent 6 }}
{{- end }}
