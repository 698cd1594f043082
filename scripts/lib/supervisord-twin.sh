# shellcheck shell=bash disable=SC2154
# Sourced by scripts/cron-twin: --supervisord runs lab/cron-twin/shop on two machines, under supervisord and after its import.
# Each event meets two requests and four tasks in flight. The clients are outside the machine, so that they outlast a reboot.

wait_until() { # COMMAND...
  local deadline=$((SECONDS + 240))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "timed out waiting for: $*"
    sleep 1
  done
}

get() { in_network "$machine" curl -sf --noproxy '*' --max-time 280 "http://127.0.0.1/$1"; } # PATH
count() { if [ -e "$effects/$1" ]; then wc -l <"$effects/$1"; else echo 0; fi; } # FILE
has_lines() { [ "$(count "$1")" -ge "$2" ]; } # FILE COUNT

# It ends when a worker has responded that was started after the signal.
reload_app() {
  local program old new='' refused=0 deadline=$((SECONDS + 240))
  old=$(on "$machine" pgrep -x gunicorn)
  for program in nginx web; do
    if [ "$machine" = supervisord ]; then on "$machine" supervisorctl signal HUP $program; else on "$machine" highlander signal $program HUP; fi
  done >&2 &
  while [ -z "$new" ] || grep -qx "$new" <<<"$old"; do
    [ $SECONDS -lt $deadline ] || fail "gunicorn has not reloaded"
    new=$(get quick/) || refused=$((refused + 1))
    sleep 0.05
  done
  wait $!
  echo "reload, new requests lost=$refused"
}

restart_app() {
  if [ "$machine" = supervisord ]; then
    on "$machine" supervisorctl restart nginx web 'tasks:*' mails
  else
    on "$machine" highlander restart nginx web tasks mails --wait
  fi >&2
}

stop_app() {
  local unit=highlander-up
  [ "$machine" != supervisord ] || unit=supervisor
  on "$machine" systemctl stop $unit
  # Only the first start and stop of each witness count.
  [ "$(cat "$effects"/*.received | grep -c signal)" = 3 ] || fail "a witness was not stopped once"
  cat "$effects"/*.received
  on "$machine" systemctl start $unit
}

reboot_app() { reboot_machine "$machine"; }

count_losses() { # EVENT
  local queue client clients=() lost=0
  wait_until get quick/
  for queue in tasks tasks mails mails; do get "$queue/$1" >/dev/null; done
  for client in 1 2; do
    get "slow/$1" >/dev/null &
    clients+=($!)
  done
  wait_until has_lines "$1.begun" 6
  touch "$effects/$1.go"
  sleep 20 &
  client=$!
  "$1_app"
  wait $client
  for client in "${clients[@]}"; do wait "$client" || lost=$((lost + 1)); done
  echo "$1, requests lost=$lost"
  echo "$1, tasks lost=$((2 - $(count "$1.tasks")))"
  echo "$1, tasks lost behind a script=$((2 - $(count "$1.mails")))"
}

run_app() { # MACHINE
  local machine=$1 effects=$work/$1/root/srv/effects event
  boot "$machine"
  on "$machine" /shared/shop/install "$machine"
  for event in reload restart stop reboot; do count_losses $event; done >"$logs/$machine.effects"
  wait_until get quick/
}

compare_with_supervisord() { # [FILE.deb]
  local machine
  root_packages+=,$app_packages
  prepare_machines "$@"
  for machine in supervisord imported; do
    create_machine $machine
    start $machine run_app $machine
  done
  await_started
  awk '
    BEGIN { printf "%-36s %-11s %s\n", "effect", "supervisord", "imported" }
    { effect = substr($0, 1, index($0, "=") - 1); value = substr($0, length(effect) + 2) }
    FILENAME == ARGV[1] { imported[effect] = value; next }
    {
      is_loss = effect ~ / lost/
      passes = effect in imported && (is_loss ? imported[effect] + 0 <= value + 0 : imported[effect] == value)
      printf "%-36s %-11s %s\n", effect, value, !passes ? "WORSE: " imported[effect] : is_loss ? imported[effect] : "same"
      if (!passes) worse = 1
    }
    END { exit worse }' "$logs"/{imported,supervisord}.effects || fail "the imported app does worse than under supervisord"
  echo "the imported app loses no more than under supervisord ($SECONDS s)"
}
