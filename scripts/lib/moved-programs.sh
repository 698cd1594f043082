# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: --programs tries the examples of docs/guides/from-supervisord.md, as they are on one server,
# and with `failover` on three. It then takes the copies of one example through deployments, a cut and a power cut.

moving_guide=docs/guides/from-supervisord.md
examples=('A health check' 'A migration before a worker' 'A migration before several copies' 'One job after another'
  'Another exit code as a success' Hardening)

install_moved_programs() {
  local server file
  for server in "${servers[@]}"; do
    shell "$server" 'install -m 755 /shared/moved/{consumer,mailer,thumbnails,shop.py} /srv/shop
      for step in migrate export upload; do install -m 755 /shared/moved/step /srv/shop/$step; done
      install -m 755 /shared/moved/rsync /usr/local/bin
      install -d -o www-data /srv/shop/var /home/someone'
  done
  for file in steps.log consumer-{1..4}.{log,lock}; do install -m 666 /dev/null "$effects/$file"; done
}

# Copies the examples to the servers, each as a file of its own, and reloads.
deploy_examples() { # SED SCRIPT, SERVER...
  local server number
  for server in "${@:2}"; do
    for number in "${!examples[@]}"; do
      guide=$moving_guide block "${examples[$number]}" 1 | sed "$1" >"$work/example"
      install -m 644 "$work/example" "$work/$server/root/etc/k8-highlander/up.d/example-$number.yaml"
    done
    shell "$server" 'highlander reload' >/dev/null
  done
}

server_of() { shell one "highlander describe $1" | sed -n 's/^PID:.* on server //p' | grep .; } # PROCESS
web_status() { in_network "$(server_of web)" curl -s --noproxy '*' -o /dev/null -w '%{http_code}' "http://127.0.0.1:8000/$1" | grep "$2"; } # PATH STATUS

# Checks the lines that the programs have written to steps.log since the last call.
expect_steps() { # LINE...
  printf '%s\n' "$@" >"$work/steps"
  await "the steps are: $*" diff "$work/steps" "$effects/steps.log"
  : >"$effects/steps.log"
}

run_fails() { # JOB FAILING STEP
  touch "$effects/$2.fails"
  prints one "highlander run $1 --wait || echo exit code \$?" 'exit code 1$'
  rm "$effects/$2.fails"
}

try_examples() {
  shell one 'highlander resume web mailer consumer thumbnails --wait --timeout 4m'
  web_status break 500 >/dev/null
  await "the broken web server is replaced" web_status health 200

  shell one 'highlander signal mailer HUP'
  expect_steps migrate mailer 'mailer got HUP'
  guide=$moving_guide follow one 'A migration before several copies' 2
  expect_steps migrate

  run_fails publish export
  shell one 'highlander run publish --wait'
  expect_steps export export upload

  shell one 'highlander run mirror --wait'
  run_fails mirror rsync
  expect_steps 'rsync 24' 'rsync 23'

  shell one 'highlander suspend thumbnails web mailer --wait'
  prints one 'highlander logs thumbnails' 'writes to /srv/shop/var and sees 0 files.finished its task'
}

try_examples_on_one_server() {
  install_moved_programs
  guide=docs/guides/deploy.md follow one 'One file for each app'
  deploy_examples '' one
  try_examples
  shell one 'rm -r /etc/k8-highlander/up.d/*; highlander reload'
  await "the examples have stopped" prints one 'pgrep -c consumer' '^0$'
}

last_line() { tail -n 1 "$effects/consumer-$1.log"; } # NUMBER
copy_says() { local number; for number in "${@:2}"; do [[ $(last_line "$number") == *$1* ]] || return; done; } # TEXT NUMBER...
server_of_copy() { last_line "$1" | cut -d ' ' -f 3; } # NUMBER
has_left() { local number; for number in 1 2 3; do copy_says started $number && [ "$(server_of_copy $number)" != "$1" ] || return; done; } # SERVER
have_restarted() { local number; for number in 1 2 3; do tail -n 2 "$effects/consumer-$number.log" | xargs | grep "stopping after $1.*started" || return; done; }

deploy_copies() { # COUNT [FIELD]
  say "deployment: copies: $*"
  deploy_examples "s/^    - name: .*/&\n      failover: true/; s/copies: 3/copies: $1\n      terminationGracePeriod: 2m\n      ${2:-}/" "${servers[@]}"
}

change_copies() {
  local server before quit='lifecycle: {stopSignal: SIGQUIT}'
  for server in "${servers[@]}"; do shell "$server" 'highlander signal consumer HUP'; done
  await "each copy has got three signals" prints one 'cat /shared/effects/consumer-?.log | grep -c HUP' '^9$'
  deploy_copies 3 "$quit"
  await "the deployment has replaced the copies" have_restarted TERM

  before=$(cat "$effects"/consumer-[123].log)
  deploy_copies 4 "$quit"
  await "a fourth copy runs" copy_says started 4
  touch "$effects/hold"
  deploy_copies 3 "$quit"
  await "the fourth copy is stopping" copy_says 'stopping after QUIT' 4
  deploy_copies 4 "$quit"
  sleep 5
  copy_says 'stopping after QUIT' 4 || fail "the fourth copy has started while its predecessor is stopping"
  rm "$effects/hold"
  await "the fourth copy runs again" prints one 'tail -n 2 /shared/effects/consumer-4.log' 'stopping after QUIT.*started'
  deploy_copies 3 "$quit"
  await "the fourth copy is stopped" copy_says 'stopping after QUIT' 4
  [ "$(cat "$effects"/consumer-[123].log)" = "$before" ] || fail "a change of their number has disturbed the other copies"
}

lose_copies() {
  local server
  server=$(server_of_copy 1)
  say "fault: $server is cut off"
  link "$server" down
  await "the copies have left $server" has_left "$server"
  prints "$server" 'tail -n 2 /shared/effects/consumer-1.log' 'stopping after QUIT'
  link "$server" up
  await "$server is back" is_whole "$server"

  server=$(server_of_copy 2)
  say "fault: $server loses power"
  link "$server" down
  power_off "$server"
  await "the copies have left $server" has_left "$server"
  link "$server" up
  boot_server "$server"
  await "$server is back" is_whole "$server"
}

move_programs() {
  local server
  for server in "${servers[@]}"; do guide=docs/guides/deploy.md follow "$server" 'One file for each app'; done
  deploy_copies 3
  try_examples
  [ "$(for number in 1 2 3; do server_of_copy $number; done | sort -u | wc -l)" -gt 1 ] || fail "all copies run on one server"
  change_copies
  lose_copies
  (cd "$effects" && tail -n +1 consumer-?.log)
}
