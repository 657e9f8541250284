{{- $isSeveral := gt (int (include "hubbub.replicas" .)) 1 }}
{{- if and $isSeveral (not .Values.database.secret) }}
{{- fail "several nodes need PostgreSQL: set database.secret to a Secret that holds its URL" }}
{{- end }}
{{- if and $isSeveral (not .Values.files.bucket) (not .Values.files.claim) }}
{{- fail "several nodes must share uploaded files: set files.bucket, or files.claim" }}
{{- end }}
{{- if and .Values.files.bucket .Values.files.claim }}
{{- fail "files.bucket and files.claim exclude each other: remove one" }}
{{- end }}
{{- if gt (int .Values.autoscaling.minReplicas) (int .Values.autoscaling.maxReplicas) }}
{{- fail "autoscaling.minReplicas is above autoscaling.maxReplicas: raise the maximum" }}
{{- end }}
