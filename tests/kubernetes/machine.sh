# shellcheck shell=bash
# One machine of Kubernetes, in namespaces of its own and in a zone of its own: `machine.sh NUMBER CONTROL_PLANE`.
# A user namespace has no control groups, so resource limits are not enforced.
set -euo pipefail
number="$1" host="$2"
cd "machine-$number"
hostname "machine-$number"

ip link set lo up
ip link set eth0 up
ip address add "10.80.0.1$number/24" dev eth0
ip route add default via "$host"
for other in 1 2 3; do
  if [ "$other" != "$number" ]; then ip route add "10.81.$other.0/24" via "10.80.0.1$other"; fi
done
echo 1 >/proc/sys/net/ipv4/ip_forward

mkdir lib networks "../log/pods-$number"
mount --bind lib /var/lib
mount --bind "../log/pods-$number" /var/log
mount -t tmpfs tmpfs /run
mount --make-rshared /

jq --null-input --arg subnet "10.81.$number.0/24" '{
  cniVersion: "1.0.0",
  name: "pods",
  plugins: [{type: "ptp", ipam: {type: "host-local", $subnet, routes: [{dst: "0.0.0.0/0"}]}}]
}' >networks/pods.conflist
cat >containerd.toml <<END
version = 2
[plugins."io.containerd.internal.v1.opt"]
path = "/var/lib/containerd-opt"
[plugins."io.containerd.grpc.v1.cri"]
cni.bin_dir = "$RIG/containerd/usr/lib/cni"
cni.conf_dir = "$PWD/networks"
disable_apparmor = true
disable_cgroup = true
restrict_oom_score_adj = true
sandbox_image = "localhost/pause:1"
END
containerd --config containerd.toml &
export CONTAINERD_NAMESPACE=k8s.io
timeout 60 sh -c 'until ctr version; do sleep 0.2; done'
for image in "$RIG"/images/*.tar; do ctr images import "$image"; done
# Provide the chart's default image, `hubbub:VERSION`.
ctr images tag localhost/hubbub:next "docker.io/library/$(hubbub --version | cut -d ' ' -f 1,2 | tr ' ' :)"

kube-proxy --kubeconfig="$KUBECONFIG" --proxy-mode=nftables --cluster-cidr=10.81.0.0/16 \
  --conntrack-{max-per-core,tcp-timeout-established,tcp-timeout-close-wait}=0 &
exec kubelet --kubeconfig="$KUBECONFIG" --node-ip="10.80.0.1$number" \
  --node-labels="topology.kubernetes.io/zone=zone-$number" \
  --cluster-dns="$host" --cluster-domain=cluster.local --resolv-conf= \
  --feature-gates=KubeletInUserNamespace=true --cgroups-per-qos=false --enforce-node-allocatable= \
  --fail-swap-on=false --make-iptables-util-chains=false --volume-plugin-dir=/var/lib/volume-plugins \
  --eviction-hard='nodefs.available<0%' --image-gc-high-threshold=100
