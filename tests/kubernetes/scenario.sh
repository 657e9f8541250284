# shellcheck shell=bash source-path=SCRIPTDIR/../..
# The steps of tests/kubernetes/run, inside its namespaces.
set -euo pipefail
source "$RIG/tests/rig/steps.sh"
source "$RIG/tests/kubernetes/control-plane.sh"
chart="$RIG/deploy/helm/hubbub"
trap 'kubectl get pods,events --all-namespaces --output wide >log/objects 2>&1' EXIT

# on NUMBER ARGUMENT...: runs `hubbub` in that pod.
on() { kubectl exec --stdin "hubbub-$1" -- hubbub "${@:2}"; }

# has_pods COUNT: whether exactly COUNT pods exist, all ready and of the newest revision.
has_pods() {
  kubectl get statefulset,pods --selector app.kubernetes.io/name=hubbub --output json |
    jq --exit-status --argjson count "$1" '.items[0] as $set | .items[1:] |
      $set.status.observedGeneration == $set.metadata.generation and length == $count and all(
        .metadata.labels["controller-revision-hash"] == $set.status.updateRevision and
        .metadata.deletionTimestamp == null and .status.containerStatuses[0].ready)'
}

# settle NODES VOTERS: waits until the cluster has these and no other members.
settle() {
  eventually slowly has_pods "$1"
  eventually slowly prints "^\[$1,$2\]$" count_members
  prints '^0+$' kubectl get pods --output 'jsonpath={range .items[*].status.containerStatuses[*]}{.restartCount}{end}'
}
count_members() { on 0 node list --json </dev/null | jq --compact-output '[length, (map(select(.votes)) | length)]'; }

# kubectl is costly, and competes with the nodes whose pauses are measured.
slowly() { sleep 2 && "$@"; }

upgrade() { helm upgrade hubbub "$chart" --reuse-values "$@" >/dev/null; }
helm_test() { prints 'Phase: +Succeeded' helm test hubbub; }
check_doctor() { eventually slowly on 0 doctor </dev/null; }

single() {
  step "one node: helm install with the default values"
  use_namespace single
  helm install hubbub "$chart" >/dev/null
  eventually slowly has_pods 1
  eventually helm_test
  on 0 user create olga --owner --password-file - <<<"correct horse staple" >/dev/null
  check_doctor

  step "one node: an upgrade and a deleted pod keep its data"
  upgrade --set ingress.host=chat.test,config.auth.registration=open
  eventually slowly has_pods 1
  eventually curl --fail "$url/readyz"
  sign_up
  kubectl delete pod hubbub-0 >/dev/null
  eventually curl --fail "$url/readyz"
  check_member

  step "one node: helm test fails without it"
  kubectl scale statefulset hubbub --replicas 0 >/dev/null
  eventually slowly has_pods 0
  prints 'Phase: +Failed' helm test hubbub
  helm uninstall hubbub >/dev/null

  step "the plain manifests"
  use_namespace hubbub
  kubectl apply --dry-run=server --filename "$RIG/deploy/kubernetes/cluster.yaml" >/dev/null
  kubectl apply --filename "$RIG/deploy/kubernetes/single.yaml" >/dev/null
  eventually slowly has_pods 1
  kubectl delete namespace hubbub --wait=false >/dev/null
}

postgres() { "${as_postgres[@]}" pg_ctl --pgdata postgres --log postgres/log --silent "$@" 9>&-; }

install_cluster() {
  install -d -o postgres postgres
  "${as_postgres[@]}" initdb --auth trust --encoding UTF8 --no-sync postgres >/dev/null
  echo "host all all 10.80.0.0/14 trust" >>postgres/pg_hba.conf
  printf "listen_addresses = '%s'\nunix_socket_directories = ''\n" "$host" >>postgres/postgresql.conf
  postgres start
  database --host "$host" --command "CREATE USER hubbub" --command "CREATE DATABASE hubbub OWNER hubbub"
  mkdir -p buckets/chat
  spawn bucket rclone serve s3 buckets --addr "$host:9000" --auth-key hubbub,bucket-key --config ""

  use_namespace cluster
  kubectl create secret generic database --from-literal "uri=postgres://hubbub@$host/hubbub"
  kubectl create secret generic bucket --from-literal access_key=hubbub --from-literal secret_key=bucket-key
  kubectl create secret generic backups --from-literal "passphrase=a passphrase for the test"
  helm install hubbub "$chart" --values - <<END
replicas: 3
database: {secret: database}
files: {bucket: "s3://chat/files", endpoint: "http://$host:9000", secret: bucket}
backups: {enabled: true, secret: backups}
ingress: {host: chat.test}
config:
  auth: {registration: open}
  edge: {rate_limits: false, trusted_proxies: [$host]}
END
} >/dev/null

# Sends SIGKILL to the nodes of the pods that match, and deletes the pods.
destroy() {
  local process
  kubectl delete pod --grace-period 1 --wait=false "${@/#/hubbub-}" >/dev/null
  for process in $(pgrep --full '^hubbub serve'); do
    if grep -qzE "^HOSTNAME=hubbub-[$*]$" "/proc/$process/environ"; then kill -KILL "$process"; fi
  done
}

evict() {
  jq --null-input --arg name "hubbub-$1" '{apiVersion: "policy/v1", kind: "Eviction", metadata: {$name}}' |
    kubectl create --raw "/api/v1/namespaces/cluster/pods/hubbub-$1/eviction" --filename -
}

cluster() {
  step "three nodes: helm install"
  install_cluster
  settle 3 3
  [ "$(kubectl get pods --output json | jq '[.items[].spec.nodeName] | unique | length')" = 3 ] ||
    fail "the pods are not spread over the zones"
  eventually helm_test
  eventually curl --fail "$url/readyz"
  sign_up

  begin_load
  step "rolling upgrade"
  upgrade --set image.repository=localhost/hubbub,image.tag=next
  settle 3 3
  step "scale to 5"
  upgrade --set replicas=5
  settle 5 5
  step "scale to 3"
  upgrade --set replicas=3
  settle 3 3
  step "an evicted pod"
  evict 0 >/dev/null
  prints "disruption budget" evict 1
  settle 3 3
  step "a killed pod"
  destroy 1
  settle 3 3
  step "a lost volume"
  local volume=(kubectl get pvc data-hubbub-2 --output 'jsonpath={.spec.volumeName}') before
  before="$("${volume[@]}")"
  kubectl delete pvc data-hubbub-2 --wait=false >/dev/null
  destroy 2
  settle 3 3
  [ "$("${volume[@]}")" != "$before" ] || fail "the pod has kept its volume"
  step "all pods at once"
  destroy 0 1 2
  settle 3 3
  step "the database is away for 15 s"
  postgres stop --mode immediate
  sleep 15
  has_pods 3 >/dev/null || fail "pods have left the Service"
  prints '<html' curl --silent --fail "$url/"
  postgres start
  eventually curl --fail "$url/readyz"
  step "autoscaling, onto the volume of a removed node"
  start_custom_metrics
  upgrade --set autoscaling.enabled=true,autoscaling.maxReplicas=4,autoscaling.connectionsPerNode=1
  settle 4 3
  end_load

  step "a backup, doctor and helm test"
  check_member
  on 1 backup verify "$(on 0 backup create --json </dev/null | jq -r .file)" </dev/null >/dev/null
  check_doctor
  eventually helm_test
  check_wait "rolling upgrade" 2000
}

step "Kubernetes starts"
start_kubernetes
for part in "$@"; do "$part"; done
