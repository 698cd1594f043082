# heartbeat.sh NAME: appends "ID TIME" to the file NAME beside this script 20 times a second. Times are hundredths of a second on the boot clock.
# The first line also has the pod's uid, the node, and when the parent process started, which in a guarded pod is the gate.
folder=${0%/*} name=$1
# The last heartbeat is at the exit, so that a gap does not include the time since the one before.
trap '[ -e "$folder/ignore-sigterm" ] || { [ -z "$started" ] || { read -r now rest </proc/uptime; echo "${id%%-*} ${now/./}" >&3; }; exit 0; }' TERM
exec 3>>"$folder/$name" 4<> <(:)
read -r id </proc/sys/kernel/random/uuid
{ read -r parent <"/proc/$PPID/stat"; } 2>/dev/null
set -- ${parent##*) }
details=" ${WITNESS_POD:--} ${WITNESS_NODE:--} ${20:-0}"
while read -r now rest </proc/uptime && echo "${id%%-*} ${now/./}$details" >&3; do
  details= started=yes
  read -r -t 0.05 -u 4 rest
done
