# Sourced by scripts/failover and scripts/soak: runs `highlander bench $bench` with their arguments on a real Kubernetes with three kubelets.
home=$(dirname "$(dirname "$(realpath "$0")")")
. "$home/scripts/lib/kubernetes-tools.sh"
kubernetes() { "$home/scripts/kubernetes" "$@"; }

image= cluster= options=()
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0"; exit ;;
    --image)
      [ -f "${2:-}" ] || { echo "$bench: --image: '${2:-}' is no file; expected an archive of ./highlander image --tar" >&2; exit 2; }
      image=$2; shift 2 ;;
    --cluster)
      kubernetes running "${2:-.}" || { echo "$bench: --cluster: no cluster is running in '${2:-}'" >&2; exit 2; }
      cluster=$(realpath "$2"); shift 2 ;;
    *) options+=("$1"); shift ;;
  esac
done
kubernetes install "$tools" "$kubernetes_version"
# Builds here, because the cluster's network namespace has no route to a repository.
"$home/highlander" bench "$bench" --help >/dev/null

if [ -z "$cluster" ]; then
  cluster=$(mktemp -d "/var/tmp/highlander-$bench-XXXXXX")
  trap 'trap "" INT TERM; kubernetes down "$cluster"; rm -rf --one-file-system "$cluster"' EXIT
  trap 'exit 130' INT TERM
  if [ -z "$image" ]; then
    image=$cluster/image.tar
    "$home/highlander" image --product --small --tar "$image" >&2
  fi
  kubernetes up "$tools" "$cluster" --nodes 3 >/dev/null
  kubernetes load "$cluster" "$image" >/dev/null
  kubernetes in "$cluster" "$home/highlander" bench "$bench" --kubernetes "$cluster" "${options[@]}"
else
  [ -z "$image" ] || kubernetes load "$cluster" "$image" >/dev/null
  exec "$home/scripts/kubernetes" in "$cluster" "$home/highlander" bench "$bench" --kubernetes "$cluster" "${options[@]}"
fi
