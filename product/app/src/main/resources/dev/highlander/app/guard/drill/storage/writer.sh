# Writes numbered records into a ring of $SLOTS blocks, and reports each result to the observer, which connects to $PORT.
# The file is allocated first, so that a later write needs no metadata and is visible to another node's direct read.
dd if=/dev/zero of="$FILE" bs=4096 count=$((SLOTS + 1)) oflag=direct conv=fsync status=none || exit
sync "${FILE%/*}"
record=0
while :; do
  record=$((record + 1))
  result=ok
  error=$(echo "$record" | dd of="$FILE" bs=4096 seek=$((record % SLOTS)) oflag=direct conv=sync,notrunc,fsync status=none 2>&1) || result=failed
  read -r uptime _ </proc/uptime
  echo "$result $record ${uptime%.*} ${error##*: }" || exit
  sleep 0.5
done | nc -l -p "$PORT"
