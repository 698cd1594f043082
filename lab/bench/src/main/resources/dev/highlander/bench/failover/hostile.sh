# hostile.sh NAME KIND STOP_SIGNAL STOP_SECONDS: a program that is hard to stop on time. It writes heartbeats as heartbeat.sh does, but from all
# its processes, so that any of them that still runs is seen. NAME.ready holds the pod's uid once it is fully started.
beat() { read -r now _ </proc/uptime && echo "$id ${now/./}$*" >&3; }
pause() { read -r -t "$1" -u 4 _; }
beat_forever() { while beat; do pause 0.05; done; }
ready() { echo "$WITNESS_POD" >"$folder/$name.ready"; }
in_new_session() { /bin/setsid "$BASH" "$0" --call "$@" & }

# Each waits for a byte on descriptor 5, because forking beside busy processes would take minutes.
fork_busy() {
  for ((i = 0; i < $1; i++)); do
    (read -r -N 1 -u 5 _; while read -r time _ </proc/uptime; do [ "$time" = "$now" ] || beat; done) &
    beat
  done
  echo >&6
  wait
}

# start_busy COMMAND...: 200 busy processes, in four batches that COMMAND starts.
start_busy() {
  exec 5<> <(:) 6<> <(:)
  for _ in 1 2 3 4; do "$@" fork_busy 50; done
  for _ in 1 2 3 4; do read -r -u 6 _; done
  # This process hardly gets a turn afterwards, so one write starts them all.
  ready
  printf '%200s' '' >&5
}
in_background() { "$@" & }

beat_for_a_second() { for _ in {1..20}; do beat; pause 0.05; done; }

beat_beside_server() {
  until (: <>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; do beat; pause 0.05; done
  ready
  beat_forever
}

if [ "$1" = --call ]; then shift; "$@"; exit; fi

export folder=${0%/*} name=$1 id
kind=$2 stop_signal=$3 stop_seconds=$4 end=
umask 0
exec 3>>"$folder/$name" 4<> <(:)
: >"$folder/$name.ready"
read -r id </proc/sys/kernel/random/uuid
id=${id%%-*}
beat " $WITNESS_POD $WITNESS_NODE 0"

as_app=(/usr/bin/setpriv --reuid=999 --regid=999 --clear-groups)
case $kind in
  nginx)
    in_new_session beat_beside_server 8080
    printf 'daemon off; user app; pid /tmp/pid; events {} http { access_log off; %s server { listen 8080; } }' \
      "$(printf '%s_temp_path /tmp/nginx; ' client_body fastcgi proxy scgi uwsgi)" >/tmp/nginx.conf
    exec /usr/sbin/nginx -c /tmp/nginx.conf ;;
  postgres)
    in_new_session beat_beside_server 5432
    bin=$(echo /usr/lib/postgresql/*/bin)
    "${as_app[@]}" "$bin/initdb" --no-sync --auth trust /tmp/data
    exec "${as_app[@]}" "$bin/postgres" -D /tmp/data -h 127.0.0.1 -k /tmp ;;
  redis)
    in_new_session beat_beside_server 6379
    exec /usr/bin/redis-server --dir /tmp ;;
  mosquitto)
    in_new_session beat_beside_server 1883
    printf 'user app\nlistener 1883\n' >/tmp/mosquitto.conf
    exec /usr/sbin/mosquitto -c /tmp/mosquitto.conf ;;
esac

trap '' TERM
trap '[ -e "$folder/ignore-sigterm" ] || end=${end:-$((SECONDS + stop_seconds))}' "$stop_signal"
case $kind in
  busy) start_busy in_background ;;
  sessions) in_new_session beat_forever; in_new_session beat_forever; ready ;;
  combined) start_busy in_new_session ;;
  *) ready ;;
esac
next_session=0
while beat && [[ -z $end || $SECONDS -lt $end ]]; do
  if [[ $kind == @(sessions|combined) && $SECONDS -ge $next_session ]]; then
    in_new_session beat_for_a_second
    next_session=$((SECONDS + 1))
  fi
  pause 0.05
done
