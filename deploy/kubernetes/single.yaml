# Generated from the chart by deploy/manifests. See docs/kubernetes.md.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: hubbub
  namespace: hubbub
  labels:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
    app.kubernetes.io/version: "0.14.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: hubbub
      app.kubernetes.io/instance: hubbub
  # Egress stays open: webhooks, Web Push and link previews go anywhere.
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8080
    - ports:
        - port: 7400
          protocol: UDP
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: hubbub
              app.kubernetes.io/instance: hubbub
    - ports:
        - port: 8081
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hubbub
  namespace: hubbub
  labels:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
    app.kubernetes.io/version: "0.14.0"
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: hubbub
  namespace: hubbub
  labels:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
    app.kubernetes.io/version: "0.14.0"
data:
  hubbub.toml: |
    [listen]
    admin = "0.0.0.0:8081"
    public = "0.0.0.0:8080"
    [log]
    format = "json"
---
apiVersion: v1
kind: Service
metadata:
  name: hubbub
  namespace: hubbub
  labels:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
    app.kubernetes.io/version: "0.14.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: hubbub-peers
  namespace: hubbub
  labels:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
    app.kubernetes.io/version: "0.14.0"
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  # A node becomes ready only after it has reached the others.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
  ports:
    - name: peers
      port: 7400
      protocol: UDP
    - name: admin
      port: 8081
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hubbub
  namespace: hubbub
  labels:
    app.kubernetes.io/name: hubbub
    app.kubernetes.io/instance: hubbub
    app.kubernetes.io/version: "0.14.0"
spec:
  serviceName: hubbub-peers
  replicas: 1
  # After all pods have stopped, the first cannot become ready until a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: hubbub
      app.kubernetes.io/instance: hubbub
  template:
    metadata:
      labels:
        app.kubernetes.io/name: hubbub
        app.kubernetes.io/instance: hubbub
        app.kubernetes.io/version: "0.14.0"
      annotations:
        checksum/config: 9566cfcb9e0cdfc4484bdce84edb33bb9e3869cb76cf8370275d35668a886a23
    spec:
      serviceAccountName: hubbub
      # A Service named `hubbub` would set variables that begin with HUBBUB_.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 65
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: hubbub
              app.kubernetes.io/instance: hubbub
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: hubbub
              app.kubernetes.io/instance: hubbub
      containers:
        - name: hubbub
          image: "hubbub:0.14.0"
          imagePullPolicy: IfNotPresent
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          args: [serve]
          env:
            - name: HUBBUB_CONFIG
              value: /etc/hubbub/hubbub.toml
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
                seconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
          volumeMounts:
            - name: data
              mountPath: /var/lib/hubbub
            - name: config
              mountPath: /etc/hubbub
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap:
                  name: hubbub
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
