#!/usr/bin/env bash
# Measures the time from the leader's death to the next reconciliation, with three RaftCounters on loopback. Run it from the repository.
#   examples/raft-counter/failover.sh [RUNS] [KILL|STOP]     STOP leaves the port open, as when a machine dies
# It passes the environment on, so HIGHLANDER_LEADER_LOCK_TTL and HIGHLANDER_RAFT_ELECTION_TIMEOUT apply. JAVA_HOME names a JDK 25.
set -euo pipefail
runs=${1:-10} signal=${2:-KILL} bin=${JAVA_HOME:+$JAVA_HOME/bin/} libraries=${LIBRARIES:-product/app/target/highlander/lib/*}
port=${PORT:-17071} work=$(mktemp -d)
export HIGHLANDER_RAFT_MEMBERS=a=127.0.0.1:$port,b=127.0.0.1:$((port + 1)),c=127.0.0.1:$((port + 2))
export HIGHLANDER_RAFT_INSECURE=true HIGHLANDER_RAFT_BIND=127.0.0.1
logs=$(mktemp -d /dev/shm/raft-failover.XXXXXX)
declare -A pid
trap 'for one in "${pid[@]}"; do kill -9 "$one" || true; done; rm -rf "$work" "$logs"' EXIT

now() { echo $((${EPOCHREALTIME//[!0-9]/} / 1000)); }
# Each line of "acts" is: time, replica, epoch.
note() { while read -r id verb _ _ epoch _; do [ "$verb" != acts ] || echo "$((${EPOCHREALTIME//[!0-9]/} / 1000)) $id ${epoch%,}" >>"$work/acts"; done; }
start() {
  HIGHLANDER_ID=$1 HIGHLANDER_RAFT_DATA_DIR=$logs/$1 "${bin}java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$work:$libraries" RaftCounter > >(note) 2>>"$work/errors" &
  pid[$1]=$!
  disown
}
first_after() { # epoch; prints the first act under a higher one
  for _ in $(seq 600); do awk -v epoch="$1" '$3 > epoch { print; found = 1; exit } END { exit !found }' "$work/acts" && return; sleep 0.2; done
  echo "nobody acted for two minutes: $(tail -n 3 "$work/errors")" >&2
  return 1
}

"${bin}javac" -proc:none -cp "$libraries" -d "$work" "$(dirname "$0")/RaftCounter.java"
: >"$work/acts"
for id in a b c; do start "$id"; done
first_after 0 >/dev/null
for _ in $(seq "$runs"); do
  sleep "${SETTLE:-12}.$((RANDOM % 10))$((RANDOM % 10))"
  read -r _ leader epoch < <(tail -n 1 "$work/acts")
  died=$(now)
  kill "-$signal" "${pid[$leader]}"
  next=$(first_after "$epoch")
  echo $((${next%% *} - died)) >>"$work/gaps"
  [ "$signal" = KILL ] || kill -9 "${pid[$leader]}"
  sleep 0.5
  start "$leader"
done
sort -n "$work/gaps" | awk '{ gap[NR] = $1; all = all " " $1 } END { print "ms from death to the next reconciliation:" all "; median " gap[int((NR + 1) / 2)] }'
awk '$3 < epoch { late++ } $3 > epoch { epoch = $3; epochs++ } END { print epochs " epochs; " late + 0 " acts under an older epoch"; exit late > 0 }' "$work/acts"
