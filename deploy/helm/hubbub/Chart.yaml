apiVersion: v2
name: hubbub
description: A chat cluster for large communities
type: application
# A release sets both to its own version.
version: 0.14.0
appVersion: 0.14.0
# For the `sleep` action of `preStop`: the image needs no shell.
kubeVersion: ">=1.30.0-0"
keywords: [chat, community]
