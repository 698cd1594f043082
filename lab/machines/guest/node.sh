# shellcheck shell=bash
# Makes a machine a Kubernetes node, with the configuration of node-1. It needs no kube-proxy: the control plane's translates Service addresses.

start_node() { # CLUSTER_FOLDER N
  local cluster=$1 n=$2 model=$1/node-1
  ip route add default via 10.250.0.1
  cd /disk
  mkdir cni
  sed "s|$model|/disk|; /restrict_oom/d" "$model/containerd.toml" >containerd.toml
  sed "s|$model|/disk|; s|10.244.1.0|10.244.2$n.0|" "$model/cni/pods.conflist" | jq 'del(.plugins[] | select(.type == "portmap"))' >cni/pods.conflist
  grep -v -e cgroupRoot -e syncFrequency "$model/kubelet.yaml" >kubelet.yaml
  echo 'makeIPTablesUtilChains: false' >>kubelet.yaml
  PATH=$cluster/runtime:$PATH containerd -c containerd.toml >containerd.log 2>&1 &
  until [ -S containerd.sock ]; do sleep 1; done
  "$cluster/programs/kubelet" --config kubelet.yaml --kubeconfig "$cluster/kubeconfig" --root-dir /disk/kubelet --cert-dir /disk/pki \
    --container-runtime-endpoint unix:///disk/containerd.sock --node-ip "10.250.0.2$n" --node-labels machine=yes >kubelet.log 2>&1 &
}

# On so slow a machine the kubelet would starve the agent. With a weight of 1000, the pods starve the kubelet.
favour_pods() { echo 350 >/sys/fs/cgroup/kubepods/cpu.weight; }
