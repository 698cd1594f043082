# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: the time from a power cut until the worker's own log shows it on another server.

time_failovers() { # COMMAND that takes a server and succeeds when all are ready, [COMMAND before each trial]
  local trials=${TRIALS:-5} trial server lost times=()
  for ((trial = 1; trial <= trials; trial++)); do
    "${2:-true}"
    server=$(holder)
    await "all servers are ready" "$1" "$server"
    sleep $((15 + RANDOM % 10)) # past a restarted witness's first lease, and at any point between two heartbeats
    link "$server" down
    lost=$EPOCHREALTIME
    power_off "$server"
    await "the worker has left $server" runs_elsewhere "$server"
    # The log's lines have whole seconds, and the file's time is that of its last line.
    times+=("$(date -r "$effects/worker.log" +%s.%N | awk -v lost="$lost" '{ printf "%.1f", $1 - lost }')")
    say "failover: ${times[-1]} s, at a load of $(cut -d ' ' -f 1 /proc/loadavg)"
    link "$server" up
    boot_server "$server"
    await "$server is back" "$1" "$server"
  done
  say "failovers: ${times[*]} s; median $(printf '%s\n' "${times[@]}" | sort -n | sed -n "$(((trials + 1) / 2))p") s"
}

nomad_is_whole() { # SERVER
  prints "$1" '/shared/nomad/nomad node status 2>&1 | grep -c " ready"' '^3$' &&
    prints "$1" '/shared/nomad/nomad operator raft list-peers 2>&1 | grep -c " true"' '^3$'
}

# A new job for each trial, so that no earlier loss delays it.
submit_to_nomad() {
  local before leader
  before=$(starts worker)
  if [ "$before" != 0 ]; then
    shell one "/shared/nomad/nomad job stop -purge -detach worker-$((before - 2))" >/dev/null
    await "the last worker has stopped" flock --nonblock "$effects/worker.lock" true
  fi
  leader=$(shell one '/shared/nomad/nomad operator raft list-peers' | awk -F . '/ leader / { print $1 }')
  shell one "sed 's/^job \"worker/&-$before/' /shared/nomad/worker.hcl | /shared/nomad/nomad job run -detach -var leader=$leader -" >/dev/null
  await "the worker runs" has_started_after worker "$before"
}

time_nomad() {
  local server
  cp "${NOMAD:?set it to the binary of Nomad}" "$work/shared/nomad/nomad"
  for server in "${servers[@]}"; do shell "$server" 'systemctl enable --quiet --now /shared/nomad/nomad.service'; done
  await "Nomad has three servers" nomad_is_whole one
  time_failovers nomad_is_whole submit_to_nomad
}
