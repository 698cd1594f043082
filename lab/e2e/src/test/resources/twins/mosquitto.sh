saved() { holds_value /data/mosquitto.db; }
run() {
  printf '%s\n' 'user app' 'listener 1883' 'allow_anonymous true' 'persistence true' 'persistence_location /data/' >/tmp/mosquitto.conf
  exec /usr/sbin/mosquitto -c /tmp/mosquitto.conf
}
