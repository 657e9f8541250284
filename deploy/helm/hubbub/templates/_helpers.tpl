{{/* Short enough for the suffixes of pods, revisions and Services. */}}
{{- define "hubbub.name" -}}
{{- (contains "hubbub" .Release.Name) | ternary .Release.Name (printf "%s-hubbub" .Release.Name) | trunc 48 | trimSuffix "-" -}}
{{- end }}

{{- define "hubbub.selector" -}}
app.kubernetes.io/name: hubbub
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "hubbub.labels" -}}
{{ include "hubbub.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- end }}

{{- define "hubbub.image" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "hubbub.peersDomain" -}}
{{ include "hubbub.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}
{{- end }}

{{- define "hubbub.url" -}}
{{- if .Values.url }}{{ .Values.url }}
{{- else if .Values.ingress.host }}http{{ if .Values.ingress.tlsSecret }}s{{ end }}://{{ .Values.ingress.host }}
{{- end }}
{{- end }}

{{/* The number of nodes that there are at least. */}}
{{- define "hubbub.replicas" -}}
{{ .Values.autoscaling.enabled | ternary .Values.autoscaling.minReplicas .Values.replicas }}
{{- end }}

{{- define "hubbub.drillSecret" -}}
{{ .Values.drill.secret | default (printf "%s-drill" (include "hubbub.name" .)) }}
{{- end }}

{{/* Every setting that comes from a Secret, as {setting: {secret, key}}. */}}
{{- define "hubbub.secrets" -}}
{{- $secrets := deepCopy .Values.secretConfig }}
{{- with .Values.database.secret }}
{{- $_ := set $secrets "store.url" (dict "secret" . "key" $.Values.database.key) }}
{{- $name := $.Values.cluster.secret | default (include "hubbub.name" $) }}
{{- $_ := set $secrets "cluster.secret" (dict "secret" $name "key" $.Values.cluster.key) }}
{{- end }}
{{- with .Values.files.secret }}
{{- $_ := set $secrets "files.access_key" (dict "secret" . "key" "access_key") }}
{{- $_ := set $secrets "files.secret_key" (dict "secret" . "key" "secret_key") }}
{{- end }}
{{- with and .Values.backups.enabled .Values.backups.secret }}
{{- $_ := set $secrets "backup.passphrase" (dict "secret" . "key" "passphrase") }}
{{- end }}
{{- if .Values.drill.enabled }}
{{- $_ := set $secrets "auth.drill_secret" (dict "secret" (include "hubbub.drillSecret" .) "key" "secret") }}
{{- end }}
{{- toYaml $secrets }}
{{- end }}

{{/* hubbub.toml. It is written here because `toToml` turns whole numbers into floats. */}}
{{- define "hubbub.config" -}}
{{- $config := dict "listen" (dict "public" "0.0.0.0:8080" "admin" "0.0.0.0:8081") "log" (dict "format" "json") }}
{{- with include "hubbub.url" . }}{{ $_ := set $config.listen "url" . }}{{ end }}
{{- with .Values.files.bucket }}{{ $_ := set $config "files" (dict "url" . "endpoint" $.Values.files.endpoint) }}{{ end }}
{{- with and .Values.files.bucket .Values.files.region }}{{ $_ := set $config.files "region" . }}{{ end }}
{{- if .Values.files.claim }}{{ $_ := set $config "files" (dict "url" "/var/lib/hubbub-files") }}{{ end }}
{{- with and .Values.backups.enabled .Values.backups }}
{{- $_ := set $config "backup" (dict "folder" "/var/lib/hubbub-backups" "at" .at "keep" .keep) }}
{{- end }}
{{- range $section, $settings := mergeOverwrite $config (deepCopy .Values.config) }}
[{{ $section }}]
{{- range $key, $value := $settings }}
{{- if kindIs "map" $value }}
{{- range $inner, $value := $value }}
{{ $key }}.{{ $inner }} = {{ toRawJson $value }}
{{- end }}
{{- else }}
{{ $key }} = {{ toRawJson $value }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
