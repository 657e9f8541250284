{{- $name := include "hubbub.name" . }}
{{- $urls := dict "service" (printf "http://%s:%v" $name .Values.service.port) }}
{{- range until (int (include "hubbub.replicas" .)) }}
{{- $_ := set $urls (printf "node-%d" .) (printf "http://%s-%d.%s:8080" $name . (include "hubbub.peersDomain" $)) }}
{{- end }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    # Not the nodes' name, or the Services would select this pod.
    app.kubernetes.io/name: hubbub-test
    app.kubernetes.io/instance: {{ .Release.Name }}
  annotations:
    helm.sh/hook: test
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    {{- range $container, $url := $urls }}
    - name: {{ $container }}
      {{- include "hubbub.image" $ | nindent 6 }}
      args: [health, --url, {{ $url | quote }}]
    {{- end }}
    {{- if .Values.drill.enabled }}
    - name: drill
      {{- include "hubbub.image" . | nindent 6 }}
      args: [drill, --url, {{ $urls.service | quote }}]
      env:
        - name: HUBBUB_TOKEN
          valueFrom:
            secretKeyRef:
              name: {{ include "hubbub.drillSecret" . }}
              key: secret
    {{- end }}
