# shellcheck shell=bash
# Sourced by the scripts that run inside a machine of scripts/cron-twin. Their first argument says what runs the programs there:
#   cron          Debian's cron, and systemd
#   root, alice   the unit highlander-up, as that user
#   failover      root's unit on PostgreSQL, where the programs have `failover: true` and a lease
#   released      root's unit of the last release, until it is upgraded
scheduler=$1
user=root
[ "$scheduler" != alice ] || user=alice
exec 3>&1 >&2

await() { # COMMAND
  local deadline=$((SECONDS + 240))
  until eval "$1" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "timed out waiting for: $1"; return 1; }
    sleep 1
  done
}

# Waits until the command succeeds with some output, which is the effect's value.
report() { # EFFECT COMMAND
  local value
  await "value=\$($2) && [ -n \"\$value\" ]"
  echo "$1=$value" >&3
}

install_unit() {
  if [ "$scheduler" = released ]; then dpkg --install /shared/previous.deb; else dpkg --install /shared/highlander.deb; fi
  mkdir -p /etc/k8-highlander /etc/systemd/system/highlander-up.service.d
  printf '[Service]\nUser=%s\n' $user >/etc/systemd/system/highlander-up.service.d/user.conf
  if [ "$scheduler" = failover ]; then
    echo 'UP_OPTIONS=--runtime process --store postgres://postgres@127.0.0.1/postgres' >/etc/k8-highlander/up.environment
  fi
  systemctl daemon-reload
}

trap '[ $? = 0 ] || journalctl --no-pager -n 60 -u cron -u highlander-up' EXIT
await 'systemctl is-active multi-user.target'
[ -d ~alice ] || useradd --create-home --groups adm alice
install -d -m 777 /srv/effects
