# Add these values on OpenShift, which assigns each namespace its own ids and refuses others.
podSecurityContext:
  runAsUser: null
  runAsGroup: null
  fsGroup: null
