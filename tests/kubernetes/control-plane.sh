# shellcheck shell=bash
# Starts Kubernetes. The control plane, DNS and the Ingress controller run here, at $host; machine N is 10.80.0.1N, and
# its pods are in 10.81.N.0/24.

host=10.80.0.1
PATH="$RIG/kubernetes/bin:$RIG/helm/bin:$RIG/containerd/usr/bin:$RIG/containerd/usr/sbin:$PATH"
export KUBECONFIG="$RIG/state/kubeconfig"

start_api() {
  local admin_token
  admin_token="$(openssl rand -hex 16)"
  echo "$admin_token,admin,1,system:masters" >tokens.csv
  openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=kubernetes -addext "subjectAltName=IP:$host" \
    -keyout key.pem -out certificate.pem 2>/dev/null
  install -m 600 /dev/stdin "$KUBECONFIG" <<END
apiVersion: v1
kind: Config
current-context: rig
contexts: [{name: rig, context: {cluster: rig, user: admin}}]
clusters: [{name: rig, cluster: {server: "https://$host:6443", certificate-authority: $PWD/certificate.pem}}]
users: [{name: admin, user: {token: "$admin_token"}}]
END
  spawn etcd etcd --unsafe-no-fsync
  spawn apiserver kube-apiserver --advertise-address="$host" --etcd-servers=http://127.0.0.1:2379 \
    --service-cluster-ip-range=10.82.0.0/16 --kubelet-preferred-address-types=InternalIP --enable-aggregator-routing \
    --authorization-mode=RBAC --token-auth-file=tokens.csv --tls-cert-file=certificate.pem \
    --service-account-issuer="https://$host" --{tls-private,service-account,service-account-signing}-key-file=key.pem
  eventually kubectl get --raw /readyz
}

start_controllers() {
  local common=(--kubeconfig="$KUBECONFIG" --secure-port=0 --leader-elect=false)
  spawn scheduler kube-scheduler "${common[@]}"
  spawn controllers kube-controller-manager "${common[@]}" --root-ca-file=certificate.pem
  # Stale answers for 30 s are the default of most clusters, and a rolling upgrade must not wait for them.
  cat >Corefile <<END
. {
  cache 30
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG rig
    ttl 30
  }
}
END
  spawn coredns coredns
  spawn traefik traefik --providers.kubernetesingress --entrypoints.web.address=:80 --global.checknewversion=false
}

# start_machine N
start_machine() {
  mkdir "machine-$1"
  ip netns add "machine-$1"
  ip link add "machine-$1" master lan up type veth peer eth0 netns "machine-$1"
  ip route add "10.81.$1.0/24" via "10.80.0.1$1"
  spawn "machine-$1" nsenter --net="/run/netns/machine-$1" unshare --mount --uts --pid --fork --mount-proc \
    catatonit -- bash "$RIG/tests/kubernetes/machine.sh" "$1" "$host"
}

# Folders that every machine can mount, as it could a network disk.
create_volumes() {
  local number
  for number in {1..12}; do
    mkdir -p "volumes/$number"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  capacity: {storage: 50Gi}
  accessModes: [ReadWriteOnce, ReadWriteMany]
  local: {path: $PWD/volumes/$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
  done | kubectl create --filename - >/dev/null
}

start_kubernetes() {
  local number
  mount -t tmpfs tmpfs /run
  ip link add lan up address 02:00:00:00:00:01 type bridge
  ip address add "$host/24" dev lan
  start_api
  start_controllers
  for number in 1 2 3; do start_machine "$number"; done
  ip route add 10.82.0.0/16 via 10.80.0.11
  create_volumes
  eventually kubectl wait --for condition=Ready node/machine-{1,2,3}
}

# use_namespace NAME: creates it, with the strictest Pod Security Standard, and makes it the default.
use_namespace() {
  kubectl create namespace "$1"
  kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted
  kubectl config set-context rig --namespace "$1"
} >/dev/null

# Registers custom_metrics.py as the custom metrics API.
start_custom_metrics() {
  spawn custom-metrics python3 "$RIG/tests/kubernetes/custom_metrics.py" "$host" 6444
  kubectl create --namespace default --filename - >/dev/null <<END
apiVersion: v1
kind: Service
metadata: {name: custom-metrics}
spec: {ports: [{name: https, port: 6444}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: custom-metrics, labels: {kubernetes.io/service-name: custom-metrics}}
addressType: IPv4
ports: [{name: https, port: 6444}]
endpoints: [{addresses: [$host], conditions: {ready: true}}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta2.custom.metrics.k8s.io}
spec:
  group: custom.metrics.k8s.io
  version: v1beta2
  groupPriorityMinimum: 100
  versionPriority: 100
  insecureSkipTLSVerify: true
  service: {namespace: default, name: custom-metrics, port: 6444}
END
  eventually kubectl get --raw /apis/custom.metrics.k8s.io/v1beta2
}
