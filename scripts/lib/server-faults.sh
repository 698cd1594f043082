# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: the faults of --faults and --disasters.

link() { in_network lan ip link set dev "$1" "$2"; } # SERVER up|down

await_failover() { # SERVER
  local lost=$EPOCHSECONDS
  await "the worker has left $1" runs_elsewhere "$1"
  say "failover: $(($(tail -n 1 "$effects/worker.log" | cut -d ' ' -f 1) - lost)) s"
}

# Runs a fault that must not stop the worker.
undisturbed() { # COMMAND...
  local before
  before=$(<"$effects/worker.log")
  "$@"
  [ "$(<"$effects/worker.log")" = "$before" ] || fail "the worker was stopped by: $*"
  say "ok: the worker ran on"
}

cut_off() { # SERVER
  say "fault: $1 is cut off"
  link "$1" down
  if runs_elsewhere "$1"; then undisturbed sleep 31; else await_failover "$1"; fi
  link "$1" up
  await "$1 is back" is_whole "$1"
}

kill_up() { # SERVER
  local restarts
  say "fault: up is killed on $1"
  restarts=$(shell "$1" 'systemctl show -P NRestarts highlander-up')
  shell "$1" 'systemctl kill --kill-whom=main --signal=KILL highlander-up'
  await "systemd has restarted it" shell "$1" "[ \$(systemctl show -P NRestarts highlander-up) != $restarts ] && systemctl is-active highlander-up"
  await "$1 is back" is_whole "$1"
}

restart_up() { # SERVER
  say "fault: up is stopped and started on $1"
  shell "$1" 'systemctl stop highlander-up'
  runs_elsewhere "$1" || await_failover "$1"
  shell "$1" 'systemctl start highlander-up'
  await "$1 is back" is_whole "$1"
}

lose_power() { # SERVER
  say "fault: $1 loses power"
  link "$1" down
  power_off "$1"
  await_failover "$1"
  link "$1" up
  boot_server "$1"
  await "$1 is back" is_whole "$1"
}

stop_database() {
  say "fault: the database stops"
  postgres pg_ctl stop --silent --mode immediate
  sleep 120
  say "the database starts"
  start_database
  await_next_run
  await "all servers are back" is_whole one
}

# The server cannot report that it has stopped, so the others have to notice its silence.
stop_without_database() { # SERVER
  say "fault: $1 is stopped while the database is down"
  postgres pg_ctl stop --silent --mode immediate
  sleep 20
  shell "$1" 'systemctl stop highlander-up'
  start_database
  await_failover "$1"
  shell "$1" 'systemctl start highlander-up'
  await "$1 is back" is_whole "$1"
}

inject_faults() {
  local server events
  for server in "${servers[@]}"; do restart_up "$server"; done
  events=$(shell one 'kubectl get events')
  [[ $events != *'the node does not answer'* ]] || fail "the worker of a stopped server moved only once that server was missed"
  for server in "${servers[@]}"; do
    undisturbed kill_up "$server"
    cut_off "$server"
  done
  undisturbed stop_database
  lose_power "$(holder)"
  stop_without_database "$(holder)"
  await_next_run
}

lose_all_power() {
  local server before
  say "fault: all servers lose power"
  for server in "${servers[@]}"; do power_off "$server"; done
  before=$(starts worker)
  for server in "${servers[@]}"; do start "$server" boot_server "$server"; done
  await_started
  await "the worker runs again" has_started_after worker "$before"
  await "all servers are back" is_whole one
}

promote_lagging_standby() {
  say "fault: the database fails over to a copy from before the last run"
  postgres pg_basebackup --no-sync --checkpoint fast --pgdata "$work/standby"
  await_next_run
  postgres pg_ctl stop --silent --mode immediate
  rm -r "$work/postgres" "$work"/standby/.s.PGSQL.*.lock
  mv "$work/standby" "$work/postgres"
  start_database
  await "the loss is noticed" prints one 'journalctl -u highlander-up' changes-lost
  await_next_run
  await "all servers are back" is_whole one
}

# Prints the process's id inside its machine.
find_part() { # SERVER gate|up
  case $2 in
    gate) shell "$1" 'ps -o ppid= -p "$(pgrep -u www-data -x worker)"' ;;
    up) shell "$1" 'systemctl show -P MainPID highlander-up' ;;
  esac
}

kill_during_cut() { # gate|up
  local server pid
  server=$(holder)
  pid=$(find_part "$server" "$1")
  say "fault: $server is cut off, and its $1 is killed: $(shell "$server" "ps -o comm= -p $pid")"
  link "$server" down
  shell "$server" "kill -9 $pid"
  await_failover "$server"
  link "$server" up
  await "$server is back" is_whole "$server"
}

inject_disasters() {
  local part
  for _ in {1..10}; do undisturbed kill_up "$(holder)"; done
  undisturbed promote_lagging_standby
  for part in gate up; do kill_during_cut $part; done
  lose_all_power
  await_next_run
}
