# The values for three nodes on PostgreSQL and a bucket. docs/kubernetes.md shows how to create the Secrets.
replicas: 3
database:
  secret: hubbub-database
cluster:
  secret: hubbub-cluster
files:
  bucket: s3://hubbub/files
  secret: hubbub-bucket
ingress:
  host: chat.example
  tlsSecret: hubbub-tls
