# shellcheck shell=bash disable=SC2154
# Sourced: starts etcd and kube-apiserver from $bin with the array $flags, and ends them and all other $pids at the script's exit.
# They listen on loopback, on PORT (16443) and the two ports after it. $dir holds the server's certificate and a token.
port=${PORT:-16443}
dir=$(mktemp -d)
pids=()
trap 'kill -9 "${pids[@]}" 2>/dev/null; wait 2>/dev/null; rm -rf "$dir"' EXIT

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=differential -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$dir/server.key" -out "$dir/server.crt" 2>/dev/null
openssl rand -hex 16 >"$dir/token"
echo "$(cat "$dir/token"),admin,,system:masters" >"$dir/tokens.csv"
"$bin/etcd" --data-dir "$dir/etcd" --unsafe-no-fsync --listen-client-urls "http://127.0.0.1:$((port + 1))" \
  --advertise-client-urls "http://127.0.0.1:$((port + 1))" --listen-peer-urls "http://127.0.0.1:$((port + 2))" >"$dir/etcd.log" 2>&1 &
pids+=($!)
"$bin/kube-apiserver" --etcd-servers "http://127.0.0.1:$((port + 1))" --bind-address 127.0.0.1 --secure-port "$port" \
  --advertise-address 192.0.2.1 --endpoint-reconciler-type none --authorization-mode Node,RBAC --token-auth-file "$dir/tokens.csv" \
  --tls-cert-file "$dir/server.crt" --tls-private-key-file "$dir/server.key" --service-cluster-ip-range 10.96.0.0/16 \
  --client-ca-file "$dir/server.crt" --enable-admission-plugins NodeRestriction \
  --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$dir/server.crt" \
  --service-account-signing-key-file "$dir/server.key" --allow-privileged "${flags[@]}" >"$dir/apiserver.log" 2>&1 &
pids+=($!)
ready() { curl -sf --noproxy '*' --cacert "$dir/server.crt" "https://127.0.0.1:$port/readyz" >/dev/null; }
for _ in $(seq 120); do ready && break; sleep 1; done
ready || { tail "$dir/apiserver.log" >&2; echo "kube-apiserver was not ready after two minutes" >&2; exit 1; }
