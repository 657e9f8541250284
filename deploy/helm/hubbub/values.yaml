# The defaults give one node with the embedded store. A cluster needs `replicas`, `database` and `files`.
# Every `secret` names a Secret that you have created in the release's namespace.

image:
  repository: hubbub
  # Empty is the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Three nodes tolerate the loss of one, and five of two.
replicas: 1

# The address at which people reach Hubbub, such as https://chat.example. Empty is that of the Ingress.
url: ""

# PostgreSQL. With it the nodes form a cluster; without it, one node uses the embedded store.
database:
  secret: ""
  # The key that holds the URL. CloudNativePG's Secrets have it under this name.
  key: uri

cluster:
  # The secret by which nodes recognise each other. Empty generates one and keeps it, which needs `helm install`:
  # set it if a tool renders the chart with `helm template`, as Argo CD does (docs/kubernetes.md).
  secret: ""
  key: secret
  # The DNS domain of the Kubernetes cluster.
  domain: cluster.local

# `helm test` runs `hubbub drill`.
drill:
  enabled: true
  # A Secret whose key `secret` admits the drill: at least 24 random characters. Empty generates one, as for the cluster.
  secret: ""

# Uploaded files. Without `bucket` or `claim` they are in the node's own volume.
files:
  # s3://BUCKET/PREFIX
  bucket: ""
  # Empty is Amazon S3.
  endpoint: ""
  # Empty is AWS_REGION, which EKS sets for a service account with a role, or else us-east-1.
  region: ""
  # With the keys `access_key` and `secret_key`. Empty uses the role of the service account.
  secret: ""
  # Instead of a bucket: a PersistentVolumeClaim that all nodes can mount.
  claim: ""

# Any setting of hubbub.toml, by section, such as {auth: {registration: open}}.
config: {}

# Settings that come from Secrets, such as {mail.url: {secret: smtp, key: url}}.
secretConfig: {}

# More variables, such as OTEL_EXPORTER_OTLP_ENDPOINT.
env: []

# Each node's data directory: the embedded store or the cluster's log, and the search index.
persistence:
  size: 10Gi
  storageClass: ""

backups:
  enabled: false
  # Time of day, in UTC.
  at: "03:00"
  keep: 7
  # With the key `passphrase`. Empty leaves the backups unencrypted.
  secret: ""
  # Empty creates a claim, which `helm uninstall` keeps. In a cluster its class must offer ReadWriteMany.
  claim: ""
  size: 20Gi
  storageClass: ""

service:
  type: ClusterIP
  port: 80
  annotations: {}

ingress:
  # Empty creates no Ingress. Name the controller's addresses in `config.edge.trusted_proxies` too.
  host: ""
  className: ""
  # ingress-nginx would refuse uploads above 1 MB; the nodes have their own limits. Other controllers ignore these.
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-read-timeout: "90"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "90"
  # The Secret with the certificate. Empty serves plain HTTP.
  tlsSecret: ""

networkPolicy:
  enabled: true
  # Who may connect as a client, as NetworkPolicy peers. Empty is everybody.
  clientsFrom: []
  # Who may read metrics.
  metricsFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring

# Needs a custom metrics API that serves `hubbub_connections_public` for pods, such as prometheus-adapter.
autoscaling:
  enabled: false
  minReplicas: 3
  maxReplicas: 9
  connectionsPerNode: 10000

# A ServiceMonitor and alerting rules, for the Prometheus Operator.
monitoring:
  enabled: false
  interval: 30s
  # The labels by which your Prometheus selects them.
  labels: {}

# Seconds between a pod's removal from the Service and SIGTERM, so that proxies stop sending it connections.
drainDelay: 5

resources:
  requests:
    cpu: 250m
    memory: 512Mi

serviceAccount:
  annotations: {}
podAnnotations: {}
podLabels: {}
# OpenShift assigns the three ids itself: set them to null there.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
extraVolumes: []
extraVolumeMounts: []
