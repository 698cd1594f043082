# Runs a workload's script ($2) in a child shell ($0) and delivers the stop signal to the programs that it started.
# A shell alone does not: it runs no trap while a command is in the foreground. Needs only a POSIX shell, /proc and sleep.
# Comments and indentation are removed before this goes into a pod.

# Sets hl_state and hl_parent; fails if the process is gone.
hl_read() {
  read -r hl_stat 2>/dev/null <"/proc/$1/stat" || return
  set -- ${hl_stat##*) }
  hl_state=$1 hl_parent=$2
}

# Collects a process and, if it is a shell, its children. A program's own children are left to the program.
# Shells are paused so that they start nothing meanwhile. tee is spared: it ends with its input, and the writer still needs it.
hl_collect() {
  case $hl_stat in *'(tee)'*) return;; esac
  hl_pids="$hl_pids $1"
  for hl_shell in /proc/self/exe /bin/sh /bin/bash; do
    [ "/proc/$1/exe" -ef $hl_shell ] || continue
    kill -STOP "$1"
    for hl_entry in /proc/[0-9]*; do
      hl_read "${hl_entry#/proc/}" && [ "$hl_parent" = "$1" ] && hl_collect "${hl_entry#/proc/}"
    done
    return
  done
}

# A script that was told to stop has not completed, so the exit code is never 0.
hl_stop() {
  [ -z "$hl_starting" ] || { hl_pending=$1; return; }
  trap : TERM INT QUIT
  [ -n "$!" ] || exit 143
  { hl_collect ${hl_script:-$!}; kill -"$1" $hl_pids; kill -CONT $hl_pids; } 2>/dev/null
  wait $!
  for hl_pid in $hl_pids; do
    while hl_read "$hl_pid" && [ "$hl_state" != Z ]; do sleep 0.1 2>/dev/null || sleep 1; done
  done
  exit 143
}

for hl_signal in TERM INT QUIT; do trap "hl_stop $hl_signal" $hl_signal; done
for hl_signal in HUP USR1 USR2 WINCH; do trap "kill -$hl_signal \${hl_script:-\$!}; hl_again=1" $hl_signal; done
exec 9<&0
hl_text="trap 'exit 143' TERM INT QUIT; $2"
# A shell starts a background command with SIGINT and SIGQUIT ignored, and every program inherits that. GNU env can undo it.
# Busybox cannot, but leaves the signals alone in a process substitution, whose process id and exit code then come through its pipe.
if env --default-signal=INT,QUIT "$0" -c : 2>/dev/null; then
  env --default-signal=INT,QUIT "$0" -c "$hl_text" <&9 9<&- &
elif (eval ': < <(:)') 2>/dev/null; then
  # The script runs before its process id is known here, so a stop signal has to wait. A subshell reads the id, as a signal interrupts `read`.
  hl_starting=1
  exec 7>&1
  eval 'exec 8< <("$0" -c "echo \${$}; exec >&7 7>&-; $hl_text" <&9 9<&-; echo $?)'
  hl_script=$(read -r hl_pid <&8; echo "$hl_pid")
  { read -r hl_code <&8; exit "${hl_code:-137}"; } &
  hl_starting=
  [ -z "$hl_pending" ] || hl_stop "$hl_pending"
else
  "$0" -c "$hl_text" <&9 9<&- &
fi
while hl_again=; wait $!; hl_code=$?; [ -n "$hl_again" ] && [ $hl_code -gt 128 ]; do :; done
exit $hl_code
