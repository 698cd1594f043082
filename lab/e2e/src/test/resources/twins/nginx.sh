saved() { [ ! -e /data/nginx.pid ]; }
run() {
  # A gRPC message with the health status SERVING.
  printf '\0\0\0\0\2\10\1' >/tmp/serving
  exec /usr/sbin/nginx -c /scripts/nginx.conf
}
