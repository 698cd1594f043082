# shellcheck shell=bash
# Sourced by scripts/cron-twin and scripts/three-servers: Debian 13 machines with systemd, as containers with a network namespace each.
# They see $work/shared as /shared, and end with the script.
script=${0##*/}
fail() { echo "$script: $*" >&2; exit 1; }

[ "$(id -u)" = 0 ] || fail "run this as root"
command -v debootstrap >/dev/null && command -v systemd-nspawn >/dev/null || fail "install the packages debootstrap and systemd-container"
[ "${PRIVATE_MOUNTS_OF:-}" = $$ ] || PRIVATE_MOUNTS_OF=$$ exec unshare --mount "$0" "$@"

root_packages=systemd-sysv,dbus,cron,logrotate,nginx,sudo,procps,iproute2,dnsmasq-base,openssl,redis-server,exim4-daemon-light
# For the two suites that move an app, which so share one root.
# shellcheck disable=SC2034
app_packages=supervisor,gunicorn,celery,python3-redis,curl,rsync,bubblewrap

build_root() {
  rm -rf "$root.part"
  mkdir -p "$root.part/etc/dpkg/dpkg.cfg.d"
  printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/locale/*' >"$root.part/etc/dpkg/dpkg.cfg.d/quick"
  unshare --mount --pid --fork --mount-proc debootstrap --variant=minbase --include=$root_packages \
    trixie "$root.part" "${HIGHLANDER_DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)}"
  rm -f "$root.part"/etc/systemd/system/{multi-user.target.wants/{cron,nginx,redis-server,exim4,supervisor}.service,timers.target.wants/*}
  echo server >"$root.part/etc/hostname"
  echo '127.0.0.1 localhost server' >"$root.part/etc/hosts"
  mv -T "$root.part" "$root"
}

# From the jars that Maven has packaged, without the launcher's own build of all modules.
build_package() {
  JAVA_HOME=$(./highlander --java-home)
  export JAVA_HOME
  mvn -B -Dbuild.quick=true -Psbom -pl cluster/app -am validate
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --sun-misc-unsafe-memory-access=allow -Dhighlander.home="$PWD" \
    -cp 'deploy/image/target/lib/*' dev.highlander.image.DistCommand --small --out "$work/dist"
  mv "$work"/dist/*.deb "$logs/highlander.deb"
}

build_previous_package() {
  local checkout=$logs/previous
  rm -rf "$checkout"
  git clone --quiet --shared . "$checkout"
  git -C "$checkout" checkout --quiet "$(sed -n 's/^last_release=\([0-9a-f]*\).*/\1/p' scripts/e2e)"
  cd "$checkout" || exit
  mvn -B -ntp -DskipTests -Dtest.compile.skip=true -pl cluster/app,deploy/image -am package
  logs=$checkout build_package
}

# Provides /shared/previous.deb: the package in $PREVIOUS_DEB, or one built from the last release's commit.
provide_previous_package() {
  [ -n "${PREVIOUS_DEB:-}" ] || start previous build_previous_package
  await_started
  cp "${PREVIOUS_DEB:-$logs/previous/highlander.deb}" "$work/shared/previous.deb"
}

# Starts a function in the background, with a log.
start() { # NAME FUNCTION...
  "${@:2}" >"$logs/$1.log" 2>&1 &
  started+=("$!:$1")
}

await_started() {
  local job failed=
  for job in "${started[@]}"; do
    wait "${job%:*}" || { failed+=" ${job#*:}"; tail -n 80 "$logs/${job#*:}.log" >&2; }
  done
  started=()
  [ -z "$failed" ] || fail "failed:$failed; the logs are in $logs"
}

# Changes to the checkout, and provides the machines' root and /shared/highlander.deb.
prepare_machines() { # [FILE.deb]
  local package=${1:+$(realpath "$1")}
  cd "$(dirname "$0")/.." || exit
  root=${XDG_CACHE_HOME:-$HOME/.cache}/highlander/cron-twin-root-$(cksum <<<$root_packages | cut -d ' ' -f 1)
  logs=$PWD/target/$script
  cgroup=$(findmnt --first-only -nt cgroup2 -o TARGET)/highlander-$script-$$ || fail "no cgroup2 file system is mounted"
  umask 022
  work=$(mktemp -d)
  mount -t tmpfs -o mode=755 tmpfs "$work"
  trap remove_machines EXIT
  mkdir -p "$logs"
  cp -r "lab/$script" "$work/shared"

  started=()
  [ -d "$root" ] || start debootstrap build_root
  [ -n "$package" ] || start package build_package
  await_started
  cp "${package:-$logs/highlander.deb}" "$work/shared/highlander.deb"
  echo "prepared after $SECONDS s"
}

create_network() { # NAME
  touch "$work/$1.net"
  unshare --net="$work/$1.net" ip link set lo up
}

in_network() { nsenter --net="$work/$1.net" "${@:2}"; } # NAME COMMAND...

# Its files are in $work/NAME/root.
create_machine() { # NAME
  create_network "$1"
  mkdir -p "$work/$1"/{upper,work,root}
  mount -t overlay -o "lowerdir=$root,upperdir=$work/$1/upper,workdir=$work/$1/work" overlay "$work/$1/root"
}

# Call it in a subshell.
enter_cgroup() { # NAME
  mkdir -p "$cgroup/$1"
  echo 0 >"$cgroup/$1/cgroup.procs"
}

# In a cgroup and with a /run of its own, so that it also works on a host without systemd, or with cgroup v1.
boot() { # NAME [OPTION OF NSPAWN]...
  local init deadline=$((SECONDS + 120))
  (
    enter_cgroup "$1"
    in_network "$1" setsid -f unshare --mount --cgroup --pid --fork --mount-proc sh -ec '
      umount -l /sys/fs/cgroup; mount -t cgroup2 cgroup2 /sys/fs/cgroup; mount -t tmpfs tmpfs /run
      exec systemd-nspawn --boot --directory="$0" --machine="$(cat "$0/etc/hostname")" --register=no --keep-unit --resolv-conf=off \
        --link-journal=no --capability=CAP_NET_ADMIN "$@"' "$work/$1/root" --bind="$work/shared:/shared" "${@:2}"
  ) </dev/null >"$logs/$1.boot" 2>&1
  until read -r init 2>/dev/null <"$cgroup/$1/payload/init.scope/cgroup.procs" && [ "$(awk '/^NSpid/ { print $NF }' "/proc/$init/status")" = 1 ]; do
    [ $SECONDS -lt $deadline ] || fail "the machine did not boot: $(tail "$logs/$1.boot")"
    sleep 1
  done
  echo "$init" >"$work/$1/init"
}

on() { # NAME COMMAND...
  nsenter --target "$(<"$work/$1/init")" --all env -i PATH=/usr/sbin:/usr/bin HOME=/root "${@:2}"
}

# shellcheck disable=SC2120 # the scripts that source this file pass a name
power_off() { # NAME, or nothing for all
  local group=$cgroup/${1:-}
  echo 1 >"$group/cgroup.kill"
  until grep -q 'populated 0' "$group/cgroup.events"; do sleep 0.1; done
  find "$group" -depth -type d -delete
}

remove_machines() {
  [ ! -d "$cgroup" ] || power_off
  umount --lazy "$work"
  rmdir "$work"
}
