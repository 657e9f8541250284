{{- $name := include "hubbub.name" . }}
{{- $secrets := include "hubbub.secrets" . | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "hubbub.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "hubbub.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-peers
  {{- if not .Values.autoscaling.enabled }}
  replicas: {{ .Values.replicas }}
  {{- else }}
  {{- /* Dropping the field when autoscaling is turned on would scale to one node. */}}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
  replicas: {{ .spec.replicas }}
  {{- else }}
  replicas: {{ .Values.autoscaling.minReplicas }}
  {{- end }}
  {{- end }}
  # After all pods have stopped, the first cannot become ready until a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "hubbub.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "hubbub.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ include "hubbub.config" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      # A Service named `hubbub` would set variables that begin with HUBBUB_.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add 60 .Values.drainDelay }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- $optional := pick .Values "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
      {{- range $field, $value := set $optional "imagePullSecrets" .Values.image.pullSecrets }}
      {{- if $value }}
      {{- dict $field $value | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      topologySpreadConstraints:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "hubbub.selector" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: hubbub
          {{- include "hubbub.image" . | nindent 10 }}
          args: [serve]
          env:
            - name: HUBBUB_CONFIG
              value: /etc/hubbub/hubbub.toml
            {{- if .Values.database.secret }}
            - name: HUBBUB__CLUSTER__NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: HUBBUB__CLUSTER__ADVERTISE
              value: $(HUBBUB__CLUSTER__NAME).{{ include "hubbub.peersDomain" . }}:7400
            # Kubernetes 1.35 and later copy this label from the pod's machine.
            - name: HUBBUB__CLUSTER__ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            {{- end }}
            {{- range $setting, $_ := $secrets }}
            - name: HUBBUB__{{ $setting | replace "." "__" | upper }}_FILE
              value: /etc/hubbub/secrets/{{ $setting }}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8080
            - name: admin
              containerPort: 8081
            - name: peers
              containerPort: 7400
              protocol: UDP
          # Allows half an hour for an upgrade of the store.
          startupProbe:
            httpGet:
              path: /healthz
              port: admin
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet:
              path: /healthz
              port: admin
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # All nodes lose the database together. They stay in the Service then, to serve the page that says so.
          # The nodes of a standby region are ready too, or their upgrade would never finish.
          readinessProbe:
            httpGet:
              path: /readyz?exclude=store,region
              port: admin
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              sleep:
                seconds: {{ .Values.drainDelay }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/hubbub
            - name: config
              mountPath: /etc/hubbub
              readOnly: true
            - name: tmp
              mountPath: /tmp
            {{- if .Values.files.claim }}
            - name: files
              mountPath: /var/lib/hubbub-files
            {{- end }}
            {{- if .Values.backups.enabled }}
            - name: backups
              mountPath: /var/lib/hubbub-backups
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap:
                  name: {{ $name }}
              {{- range $setting, $source := $secrets }}
              - secret:
                  name: {{ $source.secret }}
                  items:
                    - key: {{ $source.key }}
                      path: secrets/{{ $setting }}
              {{- end }}
        - name: tmp
          emptyDir: {}
        {{- with .Values.files.claim }}
        - name: files
          persistentVolumeClaim:
            claimName: {{ . }}
        {{- end }}
        {{- if .Values.backups.enabled }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ .Values.backups.claim | default (printf "%s-backups" $name) }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
