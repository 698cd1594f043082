# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: --database types docs/guides/database.md, and then loses each server with its part of the database.

database_guide=docs/guides/database.md

follow_database() { guide=$database_guide follow "$@"; } # SERVER HEADING [NUMBER]
as_postgres() { shell "$1" "su - postgres -c '$2'"; }    # SERVER COMMAND

# The machines have no route out, so apt finds the packages in its cache. The database gets a disk that can be frozen.
prepare_for_database() { # SERVER
  local files=$work/$1/root
  if [ "$1" = one ]; then
    cp -L /etc/resolv.conf "$files/etc/resolv.conf"
    chroot "$files" sh -c 'apt-get update && apt-get install -dy postgresql-common &&
      apt-get install -dy --no-install-recommends postgresql-17-auto-failover' >"$logs/apt.log" 2>&1 || fail "cannot download: $(tail "$logs/apt.log")"
    : >"$files/etc/resolv.conf"
    tar -C "$files" -cf "$work/apt.tar" var/lib/apt/lists var/cache/apt
  else
    tar -C "$files" -xf "$work/apt.tar"
  fi
  rm -f "$work/$1.img"
  mkfs.ext4 -q "$work/$1.img" 2g >/dev/null
  mount --mkdir -o loop "$work/$1.img" "$files/var/lib/postgresql"
}

install_database() {
  local server
  for server in "${servers[@]}"; do start "packages-$server" follow_database "$server" 'Install the packages'; done
  await_started
  follow_database one 'Write the shared files' 1
  follow_database two 'Write the shared files' 2
  follow_database three 'Write the shared files' 2
  follow_database three 'Start the monitor'
  follow_database one 'Start the primary'
  follow_database two 'Start the standby'
}

# Whoever can write to the database can run programs as root.
check_that_a_job_cannot_log_in() {
  local target
  for target in '-U postgres' '-h 127.0.0.1 -U postgres' '-h 10.0.0.1 -U postgres' '-h 10.0.0.1 -U highlander highlander' \
    '-h 10.0.0.1 -U pgautofailover_replicator postgres' '-h 10.0.0.3 -U autoctl_node pg_auto_failover'; do
    prints one "runuser -u www-data -- psql -w -c 'select 1' $target" 'authentication failed|no pg_hba.conf entry|valid client certificate|no password supplied' ||
      fail "the database does not refuse the account of a job"
  done
}

set_up_with_database() {
  local server
  install_database
  check_that_a_job_cannot_log_in
  block 'Write one file' 1 >"$work/one/root/etc/k8-highlander/up.yaml"
  follow_database one 'Move the first server'
  follow two 'Add the other servers'
  follow three 'Add the other servers'
  await_redundancy
  for server in "${servers[@]}"; do
    write_without_pause "$server" &
    background+=($!)
  done
}

await_redundancy() {
  local commands
  commands=$(guide=$database_guide block 'Before you stop a server' 1)
  await "a server may be stopped" shell three "$commands"
}

primary() { as_postgres three 'pg_autoctl show state' | awk '/read-write \| +primary/ { print $1 }'; }
standby() { as_postgres three 'pg_autoctl show state' | awk '/read-only \| +secondary/ { print $1 }'; }

workers() { basename -s .log "$effects"/worker*.log; }
workers_on() { (cd "$effects" && for log in worker*.log; do [[ $(tail -n 1 "$log") != *" $1 started"* ]] || echo "${log%.log}"; done); } # SERVER
logs_of() { (cd "$effects" && tail -n +1 "${@/%/.log}"); } # PROGRAM...

run_again() { # SERVER PROGRAM...; on any other server
  local program
  for program in "${@:2}"; do
    [[ $(tail -n 1 "$effects/$program.log") == *started* && $(tail -n 1 "$effects/$program.log") != *" $1 "* ]] || return
  done
}

# So each fault has a worker to move, and workers to leave alone.
give_each_server_a_worker() {
  local server name
  for server in "${servers[@]}"; do
    [ -z "$(workers_on "$server")" ] || continue
    name=worker-$(workers | wc -l)
    install -m 666 /dev/null "$effects/$name.log"
    install -m 666 /dev/null "$effects/$name.lock"
    shell one "sed 's/NAME/$name/; s/SERVER/$server/' /shared/preferring-worker.yaml | kubectl apply -f -" >/dev/null
    await "$server runs $name" grep " $server started" "$effects/$name.log"
  done
}

# Creates ConfigMaps through one server's API, and notes each that is acknowledged.
write_without_pause() { # SERVER
  local pki=$work/one/root/var/lib/highlander-up/pki number
  for ((number = 1; ; number++)); do
    if in_network "$1" curl -sf --noproxy '*' --max-time 10 -o /dev/null --cacert "$pki/ca.crt" --cert "$pki/admin.crt" --key "$pki/admin.key" \
      --json "{\"metadata\": {\"name\": \"write-$1-$number\"}}" https://127.0.0.1:6443/api/v1/namespaces/default/configmaps 2>/dev/null; then
      echo "$EPOCHSECONDS configmap/write-$1-$number" >>"$work/acknowledged"
    fi
    sleep 1
  done
}

check_writes() {
  local acknowledged lost
  acknowledged=$(cut -d ' ' -f 2 "$work/acknowledged" | sort)
  lost=$(shell three 'kubectl get configmaps -o name' | sort | comm -13 - <(echo "$acknowledged"))
  [ -z "$lost" ] || fail "acknowledged writes are lost: $lost"
  ! shell three 'journalctl -u highlander-up' | grep changes-lost || fail "the database has lost changes"
  say "ok: all $(wc -l <<<"$acknowledged") acknowledged writes are there"
}

longest_write_pause() { # SINCE
  awk -v last="$1" '$1 >= last { if ($1 - last > longest) longest = $1 - last; last = $1 } END { print longest + 0 }' "$work/acknowledged"
}

# From the first moment of its return, the server's PostgreSQL must refuse a write, or not get it confirmed.
write_to_old_primary() { # SERVER
  until [ "$(as_postgres "$1" 'psql -Atc "select pg_is_in_recovery()"' 2>/dev/null)" = t ]; do
    if as_postgres "$1" 'timeout 2 psql -qc "create table written_to_old_primary ()"' 2>/dev/null; then
      fail "the old primary on $1 has acknowledged a write"
    fi
    sleep 0.5
  done
}

lose_server() { # SERVER power|network
  local moving others before lost back role=standby
  give_each_server_a_worker
  await_redundancy
  [ "$1" != three ] || role=monitor
  [ "$1" != "$(primary)" ] || role=primary
  mapfile -t moving < <(workers_on "$1")
  mapfile -t others < <(workers | grep -vxFf <(workers_on "$1"))
  before=$(logs_of "${others[@]}")
  say "fault: $1, the $role, loses its $2"
  link "$1" down
  lost=$EPOCHSECONDS
  [ "$2" != power ] || power_off "$1"
  await "its workers have moved" run_again "$1" "${moving[@]}"
  back=$(logs_of "${moving[@]}" | awk '/started/ { print $1 }' | sort -n | tail -n 1)
  say "$2 of the $role: its workers were back after $((back - lost)) s," \
    "and writes paused for $(longest_write_pause "$lost") s, at a load of $(cut -d ' ' -f 1 /proc/loadavg)"
  link "$1" up
  [ "$2" != power ] || boot_server "$1"
  [ $role != primary ] || write_to_old_primary "$1"
  await_redundancy
  [ "$(logs_of "${others[@]}")" = "$before" ] || fail "a worker on another server was stopped"
  check_writes
}

stall_disk() { # SERVER
  say "fault: the database's disk on $1 stalls for 3 s"
  fsfreeze --freeze "$work/$1/root/var/lib/postgresql"
  sleep 3
  fsfreeze --unfreeze "$work/$1/root/var/lib/postgresql"
  sleep 12 # longer than the monitor's timeout
}

logs_and_database_events() {
  cat "$effects"/worker*.log
  as_postgres three 'pg_autoctl show events'
}

stall_each_disk() {
  local server before
  give_each_server_a_worker
  await_redundancy
  before=$(logs_and_database_events)
  for server in "${servers[@]}"; do stall_disk "$server"; done
  [ "$(logs_and_database_events)" = "$before" ] || fail "a stall has stopped a worker, or changed a node's state"
  say "ok: no failover"
}

lose_power_of_all() {
  local program
  local -A before
  for program in $(workers); do before[$program]=$(starts "$program"); done
  lose_all_power
  for program in $(workers); do await "$program runs again" has_started_after "$program" "${before[$program]}"; done
  await_redundancy
  await_next_run
  check_writes
}

lose_each_server() {
  local kind
  stall_each_disk
  for kind in power network; do
    lose_server "$(standby)" $kind
    lose_server "$(primary)" $kind
    lose_server three $kind
  done
  lose_power_of_all
}

discard_machine() { # SERVER
  say "$1 is lost for good"
  in_network lan ip link delete "$1"
  power_off "$1"
  umount --recursive --lazy "$work/$1/root" "$work/$1.net"
  rm -r "${work:?}/$1"
}

create_replacement() { # SERVER
  create_server "$1"
  prepare_for_database "$1"
  boot_server "$1"
  follow_database "$1" 'Install the packages'
  follow_database "$1" 'Write the shared files' 2
}

replace_servers() {
  await_redundancy
  follow_database two 'Back up'
  shell two 'highlander store check cluster.zip'

  discard_machine two
  await "one goes on alone" prints three "su - postgres -c 'pg_autoctl show state'" 'wait_primary \| +wait_primary'
  await "two is unreachable" prints three 'highlander servers' 'two +Unreachable'
  follow_database three 'Replace a server' 1
  create_replacement two
  follow_database two 'Start the standby'
  follow two 'Add the other servers'
  await_redundancy

  discard_machine three
  await "three is unreachable" prints one 'highlander servers' 'three +Unreachable'
  shell one 'highlander servers remove three --confirm-off'
  create_replacement three
  follow_database three 'Start the monitor'
  follow_database one 'Replace a server' 2
  follow_database two 'Replace a server' 2
  follow three 'Add the other servers'
  lose_server one power
}

# The write needs new pages, whatever room the tables had left.
cannot_write() { ! shell three "head -c 500000 /dev/urandom | base64 | kubectl create configmap large-$RANDOM --request-timeout=10s --from-file=data=/dev/stdin"; }

fill_disk_of_primary() {
  local server before
  await_redundancy
  server=$(primary)
  before=$(<"$effects/worker.log")
  say "fault: the database's disk on $server is full"
  fill_folder "$work/$server/root/var/lib/postgresql"
  await "writes fail" cannot_write
  sleep 20 # longer than the monitor's timeout
  as_postgres three 'pg_autoctl show state'
  [ "$(primary)" != "$server" ] || follow_database three 'When the database disk is full'
  await_next_run
  rm "$work/$server/root/var/lib/postgresql/ballast"
  await_redundancy
  [ "$(standby)" = "$server" ] || fail "$server has not returned as the standby"
  [ "$(<"$effects/worker.log")" = "$before" ] || fail "the full disk has stopped the worker"
  check_writes
}

sql() { shell "$1" "runuser -u postgres -- psql -Atq -v ON_ERROR_STOP=1 <<<\"$2\""; } # SERVER STATEMENTS

# With limits of 32 MB, and 320 MB of WAL.
keep_standby_away() {
  local server away kept setting
  server=$(primary) away=$(standby)
  [ "$(sql "$server" 'show max_slot_wal_keep_size')" = 8GB ] || fail "the guide's limit on the WAL is not in force on $server"
  for setting in max_slot_wal_keep_size wal_keep_size max_wal_size min_wal_size; do sql "$server" "alter system set $setting = '32MB'"; done
  sql "$server" 'select pg_reload_conf()' >/dev/null
  say "fault: the standby on $away stays away"
  shell "$away" 'systemctl stop pgautofailover'
  await "$server goes on alone" prints three "su - postgres -c 'pg_autoctl show state'" 'wait_primary \| +wait_primary'
  sql "$server" "select pg_logical_emit_message(false, 'test', 'filler'), pg_switch_wal() from generate_series(1, 20); checkpoint; checkpoint" >/dev/null
  kept=$(sql "$server" 'select sum(size)::bigint / 1048576 from pg_ls_waldir()')
  [ "$kept" -le 128 ] || fail "$server keeps $kept MB of WAL"
  say "ok: $server keeps $kept MB of WAL"
  sql "$server" 'alter system reset all; select pg_reload_conf()' >/dev/null

  shell "$away" 'systemctl start pgautofailover'
  sleep 30
  as_postgres three 'pg_autoctl show state'
  [ -z "$(standby)" ] || fail "$away counts as a standby without its WAL"
  follow_database "$away" 'Rebuild the standby'
  shell "$away" "$(guide=$database_guide block 'Start the standby' 1 | sed "s/--name two --hostname 10.0.0.2/--name $away --hostname ${addresses[$away]}/")"
  await_redundancy
  check_writes
}

exhaust_space() {
  fill_disk_of_primary
  keep_standby_away
}
