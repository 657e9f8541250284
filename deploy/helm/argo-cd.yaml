# Add these values where a tool renders the chart with `helm template`, as Argo CD does: a generated secret would change
# at every rendering. docs/kubernetes.md shows how to create the Secret.
cluster:
  secret: hubbub-cluster
# Such tools do not run `helm test`.
drill:
  enabled: false
