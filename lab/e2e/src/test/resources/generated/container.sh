# The program of every container of a generated case. It forks only at its start.
#   container.sh NAME init|main|sidecar active|passive
# Five times a second it appends a line to /records/heartbeats. It exits with 1 when /records/crash-INSTANCE appears.
# The main container also serves port 8080. The data is a journal in $STORE: see Journal.java.
name=$1 role=$2 activity=$3
read -r uuid </proc/sys/kernel/random/uuid
instance=${uuid%%-*}
guard=${HIGHLANDER_EPOCH:+guarded}
identity="$instance $HOSTNAME $POD_UID $name $activity $VERSION ${guard:-unguarded}"

beat() { read -r uptime _ </proc/uptime; echo "$identity $uptime" >>/records/heartbeats; }

beats_left=-1
[ "$role" != init ] || beats_left=5
trap '[ $beats_left -ge 0 ] || beats_left=$((STOP_SECONDS * 5))' TERM
beat

if [ "$name" = "$LOADER" ]; then
  echo "load $instance" >>"$STORE/journal"
  echo "$instance" >"$COPY"
fi

if [ "$role" = main ]; then
  read -r copy <"$COPY"
  mkdir -p /tmp/www/cgi-bin
  echo "$identity" >/tmp/www/index.html
  cat >/tmp/www/cgi-bin/write <<SCRIPT
#!/bin/sh
echo "write $copy \$QUERY_STRING" >>$STORE/journal && printf 'Content-Type: text/plain\r\n\r\n%s\n' '$identity'
SCRIPT
  chmod +x /tmp/www/cgi-bin/write
  httpd -f -p 8080 -h /tmp/www &
fi

# A read from a FIFO that nobody writes to is a sleep without a fork.
mkfifo /tmp/idle
exec 3<>/tmp/idle
while [ $beats_left != 0 ]; do
  [ ! -e "/records/crash-$instance" ] || exit 1
  read -r -t 0.2 _ <&3
  beat
  [ $beats_left -le 0 ] || beats_left=$((beats_left - 1))
done
exit 0
