# shellcheck shell=bash disable=SC2154
# Sourced by scripts/three-servers: the hardened server's disk fills up, and later becomes read-only. The server stays alive.

disk_of() { echo "$work/$1/root/var/lib/highlander-up"; } # SERVER

# Its data directory is an ext4 file system of its own.
create_disk() { # SERVER
  mkfs.ext4 -q -m 0 "$work/$1.disk" 256m >/dev/null
  mount_disk "$1"
}

mount_disk() { mount --mkdir -o loop,noexec,errors=remount-ro "$work/$1.disk" "$(disk_of "$1")"; } # SERVER

# With delayed allocation, ext4 finds more room after a sync.
fill_folder() { # FOLDER
  dd if=/dev/zero bs=1M >>"$1/ballast" 2>/dev/null || true
  for _ in 1 2 3; do
    dd if=/dev/zero bs=1k >>"$1/ballast" 2>/dev/null || sync --file-system "$1"
  done
}

# Random faults overlap, so each change of a disk holds a lock.
with_disk_locked() ( # SERVER COMMAND...
  exec 9>"$work/$1.disk.lock"
  flock 9
  "${@:2}"
)

fill_disk() { with_disk_locked "$1" fill_folder "$(disk_of "$1")"; } # SERVER
# A power cut may have lost the ballast.
free_disk() { with_disk_locked "$1" rm -f "$(disk_of "$1")/ballast"; } # SERVER

# As after an I/O error.
break_disk() { echo test >"/sys/fs/ext4/$(basename "$(findmnt -no SOURCE "$(disk_of "$1")")")/trigger_fs_error"; } # SERVER

# The other machines' mount namespaces keep the old file system open, so the server gets a copy.
unmount_disk() { # SERVER
  umount "$(disk_of "$1")"
  cp --sparse=always "$work/$1.disk" "$work/$1.copy"
  mv "$work/$1.copy" "$work/$1.disk"
}

# Like a real power cut, this loses all that ext4 has not written out. The ioctl is EXT4_IOC_SHUTDOWN, with EXT4_GOING_FLAGS_NOLOGFLUSH.
power_off_with_disk() { # SERVER
  power_off "$1"
  perl -e 'open my $disk, "<", $ARGV[0] or die "$!\n"; my $flags = pack "I", 2; ioctl $disk, 0x8004587d, $flags or die "$!\n"' "$(disk_of "$1")"
  unmount_disk "$1"
  mount_disk "$1"
}

repair_disk() { # SERVER
  power_off "$1"
  unmount_disk "$1"
  e2fsck -fy "$work/$1.disk" >/dev/null 2>&1 || [ $? = 1 ] || fail "cannot repair the disk"
  mount_disk "$1"
  boot_server "$1"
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
  "$1" "$hardened"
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
  "$2" "$hardened"
  await "$hardened is back" is_whole "$hardened"
  await "$hardened takes programs again" all_can_start
}

inject_disk_faults() {
  check_hardened_server
  disk_fault fill_disk free_disk
  disk_fault break_disk repair_disk
  check_hardened_server
}
