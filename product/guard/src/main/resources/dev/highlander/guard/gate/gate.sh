# gate.sh [--subreaper] GRANT_FILE STATUS_FILE WARNING GRACE COMMAND...
# Runs COMMAND once the agent has granted this very gate a deadline, and ends it and all that it has started by that deadline.
# Times are hundredths of a second on the boot clock. WARNING: how long before the deadline SIGTERM is sent. GRACE: how long the
# command has after SIGTERM; 0 for no limit. Bash builtins only, because the image may have nothing else.

# Only PID 1 and a subreaper inherit every orphan.
if [ "$1" = --subreaper ]; then shift
elif [ $$ != 1 ]; then
  [ -x "${0%/*}/subreaper" ] && exec "${0%/*}/subreaper" "$0" --subreaper "$@"
  echo "highlander: the gate is not PID 1, so it could not stop the program; remove shareProcessNamespace and hostPID" >&2; exit 125
fi
hl_grant=$1 hl_status=$2 hl_warning=$3 hl_grace=$4; shift 4
read -r hl_id </proc/sys/kernel/random/uuid || exit 125
exec {hl_idle}<> <(:) {hl_err}>&2 2>/dev/null
hl_state=waiting hl_epoch=0 hl_deadline=0 hl_started=0 hl_pid= hl_kill_at= hl_lost= hl_tick=0.1

hl_clock() { read -r hl_now hl_rest </proc/uptime; hl_now=$((10#${hl_now/./})); }
# The line is written twice, so that a reader can tell a torn read.
hl_report() {
  hl_line="$hl_id $hl_state $hl_epoch $hl_now $hl_started $$"
  printf '%-255s\n' "$hl_line $hl_line" 1<>"$hl_status"
}
hl_signal() { [ -n "$hl_pid" ] && kill -"$1" "$hl_pid"; }
hl_stop() {
  [ $hl_state = running ] && [ "$hl_grace" != 0 ] && hl_kill_at=$((hl_now + hl_grace))
  hl_state=stopping hl_tick=0.02
  hl_signal "$1"
}
hl_lose() { [ -n "$hl_lost" ] || { hl_lost=$1; [ $hl_state = stopping ] || hl_stop TERM; }; }
# A terminal has sent its signal to the command as well.
hl_interrupt() {
  read -r hl_rest </proc/self/stat; set -- "$1" ${hl_rest##*) }
  if [ -z "$hl_pid" ]; then hl_stop "$1"; elif [ $$ = 1 ] || [ "$4" != "$7" ]; then hl_signal "$1"; fi
  hl_signalled=1
}
# Kills what is left. Succeeds as long as it finds something.
hl_sweep() {
  [ $$ = 1 ] && { kill -9 -1; return; }
  hl_found=1
  for hl_entry in /proc/[0-9]*; do
    read -r hl_rest <"$hl_entry/stat" && set -- ${hl_rest##*) } && [ "$2" = $$ ] && { kill -9 "${hl_entry#/proc/}"; hl_found=0; }
  done
  return $hl_found
}

hl_clock; hl_signalled=
trap 'hl_signalled=1; hl_stop TERM' TERM
for hl_name in INT QUIT; do trap "hl_interrupt $hl_name" $hl_name; done
for hl_name in HUP USR1 USR2 WINCH; do trap "hl_signal $hl_name" $hl_name; done

while :; do
  # The file before the clock: a deadline is extended only while the old one holds, so none is revived after a pause.
  read -r hl_for hl_granted hl_until hl_order <"$hl_grant" && [ "$hl_for" = "$hl_id" ] || hl_until=
  hl_clock
  if [ -n "$hl_pid" ]; then
    ((hl_now >= hl_deadline)) && { hl_lost=${hl_lost:-"its lease was not renewed"}; break; }
    [ -n "$hl_kill_at" ] && ((hl_now >= hl_kill_at)) && break
    [ -e "/proc/$hl_pid" ] || kill -0 "$hl_pid" || break
    if [ -n "$hl_until" ]; then
      [ "$hl_granted" = $hl_epoch ] && ((hl_until > hl_deadline)) && hl_deadline=$hl_until
      [ "$hl_granted $hl_order" = "$hl_epoch run" ] || hl_lose "its lease goes to another"
    fi
    ((hl_now >= hl_deadline - hl_warning)) && { hl_lose "its lease was not renewed"; hl_tick=0.02; }
  elif [ $hl_state = stopping ]; then break
  elif [ -n "$hl_until" ] && [ "$hl_order" != run ]; then hl_lost="its lease goes to another"; break
  elif [ -n "$hl_until" ] && ((hl_now < hl_until - 2 * hl_warning)); then
    hl_state=running hl_epoch=$hl_granted hl_deadline=$hl_until hl_started=$hl_now
    (trap - INT QUIT; export HIGHLANDER_EPOCH=$hl_epoch; exec "$@" 2>&$hl_err {hl_err}>&- {hl_idle}>&-) <&0 &
    hl_pid=$!
    [ -n "$hl_signalled" ] && hl_stop TERM
  fi
  hl_report
  read -r -t $hl_tick -u $hl_idle hl_rest
done

# The lease is released only after the last line below. PID 1 does not wait for what it may not kill: its exit makes the kernel do that.
hl_signal KILL; hl_state=stopping; hl_give_up=$((hl_now + 10)) hl_unconfirmed=
while hl_sweep; do
  hl_clock; hl_report
  [ $$ = 1 ] && ((hl_now > hl_give_up)) && { hl_unconfirmed=1; break; }
  read -r -t 0.005 -u $hl_idle hl_rest
done
hl_code=143
if [ -n "$hl_pid" ] && [ ! -e "/proc/$hl_pid" ]; then wait "$hl_pid"; hl_code=$?; fi
if [ -n "$hl_lost" ]; then hl_code=213; echo "highlander: the program was stopped because $hl_lost" >&$hl_err; fi
if [ -z "$hl_unconfirmed" ]; then
  hl_state=done
  [ $hl_code = 0 ] && [ -z "$hl_signalled" ] && hl_state=completed
  hl_report
fi
exit $hl_code
