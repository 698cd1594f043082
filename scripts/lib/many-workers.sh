# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: --workers takes many workers with failover through a power cut of their one server.

read_worker_count() { # COUNT
  [[ $1 =~ ^([1-9][0-9]{0,2}|1000)$ ]] || fail "--workers needs a number from 1 to 1000, not '$1'; for example: --workers 1000"
  load_workers=$1
}

many_workers_config() { # COUNT
  local number
  printf '%s\n' 'storageType: memory' workloads: "  processes: $([ "$1" != 0 ] || echo [])"
  for ((number = 1; number <= $1; number++)); do
    echo "    - {name: w$number, command: [/srv/shop/worker, load-$number], restartPolicy: Always, failover: true, server: three}"
  done
}

cpu_microseconds() { awk '/^usage_usec/ { print $2 }' "$cgroup/$1/cpu.stat"; } # SERVER

report_idle_cpu() { # WHEN
  local server before=() used='' index=0
  sleep 30
  for server in "${servers[@]}"; do before+=("$(cpu_microseconds "$server")"); done
  sleep 60
  for server in "${servers[@]}"; do used+=" $server $((($(cpu_microseconds "$server") - before[index++]) / 60000))"; done
  say "idle CPU $1, in ms/s:$used"
}

count_load_workers() { tail -qn 1 "$effects"/load-*.log | grep -cE " ($1) started" || true; } # PATTERN OF SERVERS
has_workers() { [ "$(count_load_workers "$1")" -ge "$2" ]; } # PATTERN OF SERVERS, COUNT

cut_power_of_many_workers() {
  local began starts
  deploy_file many_workers_config 0
  await "the worker has stopped" flock --nonblock "$effects/worker.lock" true
  report_idle_cpu "without workers"

  began=$SECONDS
  deploy_file many_workers_config "$load_workers"
  await "$load_workers workers run on three" has_workers three "$load_workers"
  say "they started in $((SECONDS - began)) s"
  report_idle_cpu "with $load_workers workers"
  starts=$(load_worker_starts)
  [ "$starts" = "$load_workers" ] || fail "$((starts - load_workers)) workers were stopped without a fault"

  link three down
  began=$SECONDS
  power_off three
  await "the first worker has moved" has_workers 'one|two' 1
  say "the first moved in $((SECONDS - began)) s"
  await "all workers have moved" has_workers 'one|two' "$load_workers"
  say "all moved in $((SECONDS - began)) s, with $(($(load_worker_starts) - starts)) starts, at a load of $(cut -d ' ' -f 1 /proc/loadavg)"
  awk 'FNR == 1 { last = 0 } /started/ { if ($NF + 0 <= last) exit 1; last = $NF + 0 }' "$effects"/load-*.log || fail "an epoch did not rise"
}
