# Writes the block behind the ring, then lists the ring's records every second. Direct reads bypass this node's cache.
set -e -o pipefail
echo successor | dd of="$FILE" bs=4096 seek="$SLOTS" oflag=direct conv=sync,notrunc,fsync status=none
while :; do
  records=$(dd if="$FILE" bs=$((4096 * SLOTS)) count=1 iflag=direct status=none | tr -cs 0-9 ' ')
  echo "records $records"
  sleep 1
done
