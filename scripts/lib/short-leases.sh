# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: the short failover of docs/controller/failover.md, for --short-leases, --load and --random.

load_workers=20 load_jobs=50

read_lease_seconds() { # DEFAULT
  lease_seconds=${LEASE_SECONDS:-$1}
  [[ $lease_seconds =~ ^([5-9]|1[0-5])?$ ]] || fail "LEASE_SECONDS is '$lease_seconds'; expected a number from 5 to 15"
}

read_load_minutes() { # MINUTES
  [[ $1 =~ ^[1-9][0-9]{0,2}$ ]] || fail "--load needs a number of minutes, not '$1'; for example: --load 15"
  minutes=$1
}

# The other servers copy both files from the first.
shorten_leases() {
  local folder=$work/one/root/etc/k8-highlander
  echo "HIGHLANDER_LEADER_LOCK_TTL=${lease_seconds}s" >>"$folder/up.environment"
  sed -i "/^      failover: true/a\\      guard: {leaseDuration: ${lease_seconds}s}" "$folder/up.yaml"
}

# Whether a server holds the short leases of the controller, the scheduler and the controller manager.
leads_everything() { # SERVER
  local leases
  leases=$(shell "$1" 'kubectl get leases -A --no-headers -o custom-columns=:metadata.name,:spec.leaseDurationSeconds,:spec.holderIdentity' |
    grep -E '^(highlander-leader-lock|kube-scheduler|kube-controller-manager)')
  echo "$leases"
  [ "$(grep -cE " $lease_seconds +$1\\b" <<<"$leases")" = 3 ]
}

# The worker's server takes every lease while the other two are stopped.
lead_on_holder() {
  local leader server others=()
  leader=$(holder)
  leads_everything "$leader" >/dev/null && return
  for server in "${servers[@]}"; do [ "$server" = "$leader" ] || others+=("$server"); done
  for server in "${others[@]}"; do shell "$server" 'systemctl stop highlander-up'; done
  await "$leader leads" leads_everything "$leader"
  for server in "${others[@]}"; do shell "$server" 'systemctl start highlander-up'; done
  await "all servers are back" shell "$leader" 'highlander servers --wait --timeout 1s'
  [ "$(holder)" = "$leader" ] || lead_on_holder
}

# The load of scripts/beside-cron.
load_config() {
  local number common="failover: true, guard: {leaseDuration: ${lease_seconds}s}"
  printf '%s\n' 'storageType: memory' workloads: '  processes:'
  for ((number = 1; number <= load_workers; number++)); do
    echo "    - {name: w$number, command: [/srv/shop/worker, load-$number], restartPolicy: Always, $common}"
  done
  echo '  cronJobs:'
  for ((number = 1; number <= load_jobs; number++)); do
    echo "    - {name: j$number, schedule: '* * * * *', script: {commands: [/srv/shop/tick j$number]}, $common}"
  done
}

load_workers_run() { [ "$(tail -qn 1 "$effects"/load-*.log | grep -c started)" = $load_workers ]; }
load_worker_starts() { cat "$effects"/load-*.log | grep -c started; }

# Prints how late each run of a minute has started.
lateness() { # MINUTE, in seconds since 1970
  awk -v due="$1" -v name="$(date -ud "@$1" +%FT%TZ)" '$3 == name { print $1 - due }' "$effects/ticks" | sort -n
}

deploy_file() { # COMMAND that prints the file...
  local server
  for server in "${servers[@]}"; do "$@" >"$work/$server/root/etc/k8-highlander/up.yaml.new"; done
  for server in "${servers[@]}"; do shell "$server" 'cd /etc/k8-highlander; chmod 600 up.yaml.new; mv up.yaml.new up.yaml'; done
}

run_under_load() {
  local first minute punctual=0 starts stopped
  : >"$effects/ticks"
  deploy_file load_config
  await "$load_workers workers run" load_workers_run
  starts=$(load_worker_starts)
  say "while they were deployed, workers were stopped $((starts - load_workers)) times"
  first=$((EPOCHSECONDS / 60 * 60 + 60))
  for ((minute = first; minute < first + minutes * 60; minute += 60)); do
    sleep $((minute + 60 - EPOCHSECONDS))
    punctual=$((punctual + $(lateness $minute | awk '$1 < 60' | wc -l)))
    say "$(lateness $minute | awk '{ last = $1 } END { printf "%d runs, the last %.1f s late", NR, last }')," \
      "at a load of $(cut -d ' ' -f 1 /proc/loadavg)"
  done
  await "$load_workers workers run" load_workers_run
  stopped=$(($(load_worker_starts) - starts))
  say "with leases of $lease_seconds s: workers were stopped $stopped times; $punctual of $((minutes * load_jobs)) runs started in their minute"
  [ -z "$(cut -d ' ' -f 2- "$effects/ticks" | sort | uniq -d)" ] || fail "a scheduled time was started twice"
}
