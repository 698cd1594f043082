# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: --random overlaps random faults and commands, heals them, and has the programs' records checked.
# The seed fixes the actions and their times. What they hit still depends on the machine's timing.

random_workers=(roaming preferring tied)
random_jobs=(once retried local slow)
# Every job's history must still have the first run at the end.
max_random_minutes=25

read_random_arguments() { # SEED MINUTES
  [[ ${1:-} =~ ^[0-9]{1,9}$ ]] || fail "--random needs a number as its seed, not '${1:-}'; for example: --random 7 10"
  [[ ${2:-} =~ ^[1-9][0-9]?$ ]] && [ "$2" -le $max_random_minutes ] ||
    fail "--random needs 1 to $max_random_minutes minutes after its seed, not '${2:-}'; for example: --random 7 10"
  seed=$((10#$1)) minutes=$2
  [ -d "$(dirname "$0")/../lab/bench/target/classes" ] || fail "the checker is not built; run: mvn package"
  command -v jq >/dev/null || fail "install the package jq"
}

note() { echo "$*" >>"$work/evidence"; }

# The checker is told of each program what this file says.
random_config() { # RELEASE
  local run='user: www-data, parameters: {ORDER: none}' worker='user: www-data, restartPolicy: Always'
  local failover="failover: true${lease_seconds:+", guard: {leaseDuration: ${lease_seconds}s}"}"
  cat <<END
storageType: memory
workloads:
  processes:
    - {name: roaming, command: [/srv/shop/recorder, roaming, "$1"], $worker, $failover}
    - {name: preferring, command: [/srv/shop/recorder, preferring, "$1"], $worker, $failover, server: two}
    - {name: tied, command: [/srv/shop/recorder, tied, "$1"], $worker, server: three}
  cronJobs:
    - {name: once, schedule: "@every 20s", command: [/srv/shop/recorder, once, "$1", "3"], $run, $failover}
    - {name: retried, schedule: "@every 60s", command: [/srv/shop/recorder, retried, "$1", "2"], $run, $failover, backoffLimit: 1}
    - {name: local, schedule: "@every 20s", command: [/srv/shop/recorder, local, "$1", "1"], $run, server: two}
    - {name: slow, schedule: "@every 30s", command: [/srv/shop/recorder, slow, "$1", "12"], $run, server: one, backoffLimit: 1}
END
}

note_programs() {
  [ -z "$lease_seconds" ] || note "lease $lease_seconds"
  note 'worker roaming failover'
  note 'worker preferring failover'
  note 'worker tied tied'
  note 'job once failover 20 0'
  note 'job retried failover 60 1'
  note 'job local tied 20 0'
  note 'job slow tied 30 1'
}

# A fault is a function that breaks something, waits, and repairs it. Each takes its duration and its target.

is_on() { [ -s "$work/$1/init" ]; } # SERVER

starts_on() { grep -c "^record [^ ]* $1 .* started " "$effects/records" || true; } # SERVER

# The files of a start are the likeliest to be lost, so the cut waits for the server's next start, for as long as it will last.
fault_power() {
  local before deadline=$((SECONDS + $1))
  before=$(starts_on "$2")
  while [ $SECONDS -lt $deadline ] && [ "$(starts_on "$2")" = "$before" ]; do sleep 0.1; done
  began=$EPOCHREALTIME
  link "$2" down
  : >"$work/$2/init" # so that no command enters a process that has reused the id
  with_disk_locked "$2" power_off_with_disk "$2"
  sleep "$1"
  link "$2" up
  boot_server "$2" >/dev/null
}

fault_cut() {
  link "$2" down
  sleep "$1"
  link "$2" up
}

# The server's packets to one address go to a MAC address that nobody has.
fault_one_way_cut() { # SECONDS SERVER ADDRESS
  in_network "$2" ip neighbour replace "$3" lladdr 02:00:00:00:00:00 dev eth0 nud permanent
  sleep "$1"
  in_network "$2" ip neighbour delete "$3" dev eth0
}

fault_database() {
  postgres pg_ctl stop --silent --mode immediate
  sleep "$1"
  start_database
}

fault_full_disk() {
  fill_disk "$2"
  sleep "$1"
  free_disk "$2"
}

# A copy of server two's machine, with its names and its machine id, so that `up` takes it for the same server.
create_clone() {
  create_server clone
  cp "$work"/two/root/etc/{hostname,hosts,machine-id} "$work/clone/root/etc"
  cp "$work/shared/highlander.deb" "$work/clone/root/root/highlander_test.deb"
  boot_server clone
  shell clone 'dpkg --install highlander_*.deb >/dev/null; ssh 10.0.0.1 tar -C / -c etc/k8-highlander var/lib/highlander-up/pki | tar -C / -x'
  cp -p "$work"/{two,clone}/root/var/lib/highlander-up/node-name
  power_off clone
}

fault_clone() {
  cp -p "$work"/{two,clone}/root/etc/k8-highlander/up.yaml
  boot_server clone
  shell clone 'timeout 60 systemctl start highlander-up' || say "up did not start on the clone"
  sleep "$1"
  power_off clone
}

# Does nothing if the process is not there, as on a server without power.
disturb() { # SECONDS SERVER PID KILL|STOP
  [ "${3:-0}" -gt 1 ] 2>/dev/null && on "$2" kill "-$4" "$3" || return 0
  [ "$4" = STOP ] || return 0
  sleep "$1"
  on "$2" kill -CONT "$3" || true
}

fault_kill_up() { disturb "$1" "$2" "$(find_part "$2" up)" KILL; }
fault_freeze_up() { disturb "$1" "$2" "$(find_part "$2" up)" STOP; }

disturb_program() { # SECONDS PROGRAM KILL|STOP
  local server
  for server in "${servers[@]}"; do
    disturb "$1" "$server" "$(on "$server" pgrep --oldest -u www-data -f "^/bin/bash /srv/shop/recorder $2 ")" "$3"
  done
}

fault_kill_program() { disturb_program "$1" "$2" KILL; }
fault_freeze_program() { disturb_program "$1" "$2" STOP; }

# A command may fail, or time out and take effect all the same. Each takes a duration, its target, and the server on which it is typed.

order() { shell "$1" "timeout 30 highlander ${*:2}"; } # SERVER ARGUMENT...

# On the same server, so that it cannot overtake an order that this server has yet to read.
insist() { # SERVER ARGUMENT...
  local deadline=$((SECONDS + minutes * 60 + 300))
  until order "$@"; do
    [ $SECONDS -lt $deadline ] || fail "'highlander ${*:2}' never succeeded on $1"
    sleep 5
  done
}

command_drain() {
  order "$3" servers drain "$2" --timeout "$1s" || true
  sleep "$1"
  insist "$3" servers resume "$2"
}

command_suspend() {
  order "$3" suspend "$2" || true
  sleep "$1"
  insist "$3" resume "$2"
}

command_restart() { order "$3" restart "$2" || true; }
command_force_delete() {
  shell "$3" "kubectl get pods -o name | grep '^pod/$2-' | xargs -r timeout 30 kubectl delete --force --grace-period=0" || true
}
command_run() { order "$3" run "$2" --set "ORDER=$4" || true; }

# `up` notices the file by itself. A server without power misses the deployment.
command_deploy() { # SECONDS SERVER RELEASE
  local file=$work/$2/root/etc/k8-highlander/up.yaml
  is_on "$2" || return 0
  random_config "$3" | install -m 600 /dev/stdin "$file.new"
  mv "$file.new" "$file"
}

# Starts an action in the background, unless another one holds its lock.
act() { # fault|command KIND LOCK SECONDS TARGET [ARGUMENT]...
  mkdir "$work/busy/$3" 2>/dev/null || return 0
  say "$1: $2 ${*:5}"
  (
    began=$EPOCHREALTIME
    "$1_$2" "${@:4}"
    note "$1 $began $EPOCHREALTIME $2 $5"
    rmdir "$work/busy/$3"
  ) >>"$logs/actions.log" 2>&1 &
  actions+=($!)
}

# Sets a variable, because a subshell would not advance the sequence.
pick() { # VARIABLE CHOICE...
  printf -v "$1" %s "${@:RANDOM % ($# - 1) + 2:1}"
}

deploy_to_some() { # RELEASE
  local server chosen=$((RANDOM % 7 + 1))
  previous_release=$release release=$1
  for server in "${servers[@]}"; do
    [ $((chosen % 2)) = 0 ] || act command deploy "file-$server" 0 "$server" "$release"
    chosen=$((chosen / 2))
  done
}

act_at_random() { # NUMBER
  local kind server typed_on program worker job peer seconds=$((RANDOM % 36 + 5))
  pick kind power cut one_way_cut database full_disk clone {kill,freeze}_{up,program} force_delete drain deploy deploy rollback restart suspend run pause
  pick server "${servers[@]}"
  pick typed_on "${servers[@]}"
  pick worker "${random_workers[@]}"
  pick job "${random_jobs[@]}"
  pick program "$worker" "$job"
  pick peer "${addresses[one]}" "${addresses[two]}" "${addresses[three]}"
  [ "$peer" != "${addresses[$server]}" ] || peer=10.0.0.9
  case $kind in
    power | cut) act fault "$kind" "link-$server" $seconds "$server" ;;
    one_way_cut) act fault "$kind" "$kind-$server" $seconds "$server" "$peer" ;;
    database) act fault "$kind" "$kind" $seconds database ;;
    clone) act fault "$kind" "$kind" $seconds two ;;
    full_disk | *_up) act fault "$kind" "$kind-$server" $seconds "$server" ;;
    *_program) act fault "$kind" "$kind-$program" $seconds "$program" ;;
    drain) act command "$kind" "$kind" $((seconds / 2)) "$server" "$typed_on" ;;
    deploy) deploy_to_some $(($1 + 1)) ;;
    rollback) deploy_to_some "$previous_release" ;;
    restart | force_delete) act command "$kind" "$kind-$worker" 0 "$worker" "$typed_on" ;;
    suspend) act command "$kind" "$kind-$program" $seconds "$program" "$typed_on" ;;
    run) act command "$kind" "$kind-$1" 0 "$job" "$typed_on" "$1" ;;
    # Overlapping faults may stop a program with failover. After a pause, the next fault is alone and may not.
    pause) sleep $((seconds + 20)) ;;
  esac
}

deploy_everywhere() {
  local server
  for server in "${servers[@]}"; do act command deploy "file-$server" 0 "$server" "$release"; done
  await_actions
}

await_actions() {
  local action
  for action in "${actions[@]}"; do wait "$action" || fail "an action has failed: $(tail "$logs/actions.log")"; done
  actions=()
}

is_settled() {
  local name
  for name in "${random_workers[@]}" "${random_jobs[@]}"; do
    [[ $(grep " $name .* started " "$effects/records" | tail -n 1) == *" started $release "* ]] || { echo "$name has not started release $release"; return 1; }
  done
  for name in "${servers[@]}"; do order "$name" status || return; done
  order one servers --wait --timeout 1s
}

note_reports() {
  local server
  for server in "${servers[@]}"; do
    order "$server" workloads -o json | jq -r --arg asked "$server" '.[] | "healthy \($asked) \(.name) \(.healthy)"'
    order "$server" servers -o json | jq -r --arg asked "$server" '.[] | "placed \($asked) \(.programs[].name) \(.name)"'
  done
  order one runs --limit 10000 -o json |
    jq -r '.[] | "history \(.workload) \(.scheduledAt // "manual-\(.parameters.ORDER)") \(.result) \(.attemptCount // 0)"'
  shell one 'kubectl get events --field-selector reason=MissedSchedule -o json' |
    jq -r '.items[] | (.message | capture("time (?<time>[0-9T:-]+Z)(?<more> and earlier)?")) as $missed
      | "missed \(.involvedObject.name) \($missed.time) \(if $missed.more then "and-earlier" else "only" end)"'
}

start_busy_loops() {
  local number
  for ((number = 0; number < ${BUSY_LOOPS:-$(nproc)}; number++)); do
    while :; do :; done &
    background+=($!)
  done
}

test_at_random() {
  local release=1 previous_release=1 actions=() number=0 end name healed mixed settled=yes
  mkdir "$work/busy"
  : >"$logs/actions.log"
  install -m 666 /dev/null "$effects/records"
  mkfifo -m 666 "$effects/silence"
  for name in "${random_workers[@]}" "${random_jobs[@]}"; do install -m 666 /dev/null "$effects/$name.lock"; done
  create_clone
  if [ -n "$from_previous" ]; then
    for name in one two; do upgrade_server $name; done
    # The previous release does not sync the files of its first start, and cannot start again once a power cut has emptied them.
    sync --file-system "$(disk_of three)"
  fi
  mixed=$EPOCHREALTIME
  note_programs
  deploy_everywhere
  await "every program has run" is_settled
  [ -z "$from_previous" ] || await "the previous release leads" take_the_lead three
  start_busy_loops

  touch "$effects/fail-first"
  note "began $EPOCHREALTIME"
  RANDOM=$seed
  end=$((SECONDS + minutes * 60))
  while [ $SECONDS -lt $end ]; do
    act_at_random $((++number))
    sleep $((RANDOM % 9 + 1))
  done
  say "healing, at a load of $(cut -d ' ' -f 2 /proc/loadavg)"
  await_actions
  rm "$effects/fail-first"
  if [ -n "$from_previous" ]; then
    (upgrade_server three) || settled=
    note "command $mixed $EPOCHREALTIME upgrade three"
  fi
  deploy_everywhere
  healed=$SECONDS
  # The records of a cluster that does not recover are worth checking too.
  (await "everything runs the last release" is_settled) || settled=
  [ -z "$settled" ] || say "it settled $((SECONDS - healed)) s after the healing"
  note "settled $EPOCHREALTIME $release"
  sleep 70 # until each job has run again

  note "ended $EPOCHREALTIME"
  note_reports >>"$work/evidence"
  cat "$work/evidence" "$effects/records" >"$logs/random-$seed.evidence"
  say "seed $seed, $minutes minutes; the evidence is in $logs/random-$seed.evidence"
  "$(./highlander --java-home)/bin/java" -cp lab/bench/target/classes dev.highlander.bench.internal.faults.CheckCommand "$logs/random-$seed.evidence" ||
    fail "seed $seed has broken a rule"
  [ -n "$settled" ] || fail "seed $seed has not settled"
}
