# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: the hardened server's disk fills up, and later becomes read-only. The server stays alive.

# Its data directory is an ext4 file system of its own.
create_disk() {
  disk=$work/$hardened/root/var/lib/highlander-up
  mkfs.ext4 -q -m 0 "$work/disk.img" 256m >/dev/null
  mount_disk
}

mount_disk() { mount --mkdir -o loop,noexec,errors=remount-ro "$work/disk.img" "$disk"; }

# With delayed allocation, ext4 finds more room after a sync.
fill_disk() {
  for _ in 1 2 3; do
    dd if=/dev/zero bs=1k >>"$disk/ballast" 2>/dev/null || sync --file-system "$disk"
  done
}

free_disk() { rm "$disk/ballast"; }

# As after an I/O error.
break_disk() { echo test >"/sys/fs/ext4/$(basename "$(findmnt -no SOURCE "$disk")")/trigger_fs_error"; }

repair_disk() {
  power_off "$hardened"
  umount "$disk"
  # The other machines' mount namespaces keep the broken file system open.
  cp "$work/disk.img" "$work/copy.img"
  mv "$work/copy.img" "$work/disk.img"
  e2fsck -fy "$work/disk.img" >/dev/null 2>&1 || [ $? = 1 ] || fail "cannot repair the disk"
  mount_disk
  boot_server "$hardened"
}

holds_worker() { worker_runs && [ "$(holder)" = "$1" ]; } # SERVER
all_can_start() { ! prints one 'highlander servers' 'cannot start'; }

move_worker_to_hardened_server() {
  shell two 'highlander servers drain one; highlander servers drain three'
  await "the worker is on $hardened" holds_worker "$hardened"
  shell two 'highlander servers resume one; highlander servers resume three'
  await "the worker has three witnesses" is_whole one
}

# One run is under way when the fault begins, and the next prefers the same server.
run_through() { # FAULT
  local before run
  before=$(starts report)
  touch "$effects/hold"
  shell one 'timeout 120 highlander run report --wait' &
  run=$!
  await "the report runs" has_started_after report "$before"
  [[ $(tail -n 1 "$effects/report.log") == *"$hardened started"* ]] || fail "the report does not run on $hardened"
  say "fault: $1 on $hardened"
  "$1"
  rm "$effects/hold"
  wait $run || fail "the run that had started did not succeed"
  shell one 'timeout 120 highlander run report --wait' || fail "the next run did not succeed"
  [ "$(starts report)" = $((before + 2)) ] || fail "two runs did not start once each"
}

disk_fault() { # FAULT REPAIR
  move_worker_to_hardened_server
  undisturbed run_through "$1"
  await "servers shows the cause" prints one 'highlander servers' "server $hardened cannot start programs"
  shell one 'highlander servers'
  say "the worker exits"
  shell "$hardened" 'kill "$(pgrep -u www-data -x worker)"'
  await_failover "$hardened"
  await_next_run
  "$2"
  await "$hardened is back" is_whole "$hardened"
  await "$hardened takes programs again" all_can_start
}

inject_disk_faults() {
  check_hardened_server
  disk_fault fill_disk free_disk
  disk_fault break_disk repair_disk
  check_hardened_server
}
