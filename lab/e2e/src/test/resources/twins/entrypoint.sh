# entrypoint.sh PROGRAM: records what this start was given in a new folder /witness/N, and becomes the program.
# PROGRAM.sh defines `run`, and `saved`, which succeeds if /data is as a clean stop leaves it.
. "/scripts/$1.sh"

holds_value() { strings "$@" 2>/dev/null | grep -qFf /witness/value; }
descriptors() { for n in $(seq 0 63); do [ ! -L /proc/$$/fd/$n ] || echo "descriptor $n=$(readlink /proc/$$/fd/$n | sed 's/:.*//')"; done; }
given=$(
  tr '\0' '\n' </proc/$$/environ | sed "s/^/variable /; s/$POD_UID/UID/; s/$HOSTNAME/POD/"
  sed -En 's/^(Umask|Uid|Gid|Groups|SigIgn|Cap[A-Za-z]+|NoNewPrivs|Seccomp):\s*/\1=/p' /proc/$$/status
  grep SigBlk /proc/self/status | sed 's/:\s*/=/'
  sed -En '2,$s/^(.{25}) +/limit \1=/p' /proc/$$/limits | tr -s ' '
  awk '{print "mount " $2 "=" substr($4, 1, 2)}' /proc/$$/mounts
  echo "directory=$PWD"
  echo "nice=$(cut -d' ' -f19 /proc/$$/stat)"
  echo "PID 1=$([ $$ = 1 ] && echo yes || echo no)"
  echo "session leader=$([ "$(cut -d' ' -f6 /proc/$$/stat)" = $$ ] && echo yes || echo no)"
  echo "group leader=$([ "$(cut -d' ' -f5 /proc/$$/stat)" = $$ ] && echo yes || echo no)"
)
umask 0
number=1
until mkdir /witness/$number 2>/dev/null; do number=$((number + 1)); done
record=/witness/$number
echo "$POD_UID" >$record/pod
echo "$given" >$record/given
# A subshell, because a pipeline or a redirection here would open descriptors in the shell that is being inspected.
(descriptors >>$record/given)
if saved; then echo saved; else echo "not saved"; fi >$record/data
if [ -e /cache/file ]; then echo kept; else echo empty; fi >$record/cache
touch /cache/file
echo "written to /proc/1/fd/1" >/proc/1/fd/1
echo "written to /proc/1/fd/2" >/proc/1/fd/2
[ -z "${BUSY_PROCESSES:-}" ] || (sh /scripts/busy.sh "$BUSY_PROCESSES" &)
run >>$record/log 2>&1
