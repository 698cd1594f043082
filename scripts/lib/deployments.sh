# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: --deployments runs the playbook of docs/guides/deploy.md.

require_ansible() {
  command -v ansible-playbook >/dev/null || fail "install the package ansible-core"
  root_packages+=,python3
}

build_release() { # RELEASE COMMANDS OF THE CONSUMER
  printf '#!/bin/sh\necho %s >>/shared/effects/consumer.log\n%s\n' "$1" "$2" | install -D /dev/stdin "$work/builds/$1/consumer"
  printf '#!/bin/sh\necho report of release %s\n' "$1" | install /dev/stdin "$work/builds/$1/report"
}

playbook() { # RELEASE PATTERN OF THE OUTPUT
  local output status=0
  output=$(in_network lan env MACHINES="$work" LC_ALL=C.UTF-8 ANSIBLE_HOME="$work/ansible" ANSIBLE_PIPELINING=true \
    ANSIBLE_SSH_EXECUTABLE="$work/shared/ansible-ssh" ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3 \
    ansible-playbook -i one,two,three -u root examples/ansible/deploy.yaml -e "release=$1 build=$work/builds/$1" </dev/null 2>&1) || status=$?
  say "release $1: the playbook exited with $status"
  grep -E '^fatal|ok=' <<<"$output" || true
  [[ $output =~ $2 ]] || fail "the playbook does not print '$2', but: $output"
}

# The pattern of a recap in which so many servers have finished all tasks.
succeeded() { echo "(ok=[34] +changed=$2 +unreachable=0 +failed=0.*){$1}"; } # SERVERS CHANGED TASKS

runs_release() { # SERVER RELEASE
  [ "$(tail -n 1 "$effects/consumer.log")" = "$2" ] || fail "the consumer does not run release $2"
  prints "$1" 'highlander run shop/report --wait' "report of release $2"
}

leads() { in_network "$1" curl -sf --noproxy '*' -H "Authorization: Bearer $(<"$work/$1/root/var/lib/highlander-up/console-token")" \
  http://127.0.0.1:8080/metrics | grep '^k8_highlander_is_leader.* 1'; }

take_the_lead() { # SERVER
  local server
  for server in "${servers[@]}"; do
    if [ "$server" != "$1" ] && leads "$server"; then shell "$server" "highlander step-down --to $1"; fi
  done
  leads "$1"
}

deploy_releases() {
  local server starts
  install -m 666 /dev/null "$effects/consumer.log"
  build_release 1 'exec sleep infinity'
  build_release 2 'exec sleep infinity'
  build_release 3 'echo no such table; exit 3'
  for server in "${servers[@]}"; do guide=docs/guides/deploy.md follow "$server" 'One file for each app'; done
  playbook 1 "$(succeeded 3 2)"
  playbook 1 "$(succeeded 3 0)"
  runs_release two 1

  say "three is switched off"
  shell one 'highlander servers drain three'
  shell three 'systemctl stop highlander-up'
  power_off three
  rm "$work/three/init"
  playbook 2 "$(succeeded 2 2)"
  playbook 3 'has failed.*no such table.*failed=1'
  playbook 2 "$(succeeded 2 1)"
  runs_release two 2

  starts=$(<"$effects/consumer.log")
  boot_server three
  await "three leads" take_the_lead three
  await "three warns of its file" prints three 'highlander status' 'reload --force shop.yaml'
  prints three 'highlander reload --timeout 1s || echo "exit code $?"' 'exit code 1'
  runs_release three 2
  prints three 'highlander runs shop/report' '(Succeeded.*){3}'
  playbook 2 "$(succeeded 3 '[02]')"
  [ "$(<"$effects/consumer.log")" = "$starts" ] || fail "the outdated leader has restarted the consumer"
  await "three is current" shell three 'highlander servers resume three; highlander status; systemctl reload highlander-up'
}
