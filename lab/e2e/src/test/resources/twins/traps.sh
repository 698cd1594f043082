# traps.sh STOP_SIGNAL EXIT_CODE: prints each signal that it gets. The stop signal ends it only after the preStop hook has run.
# 17 is SIGCHLD; the C library keeps 32 and 33 for itself.
for signal in $(seq 64 | grep -vxE '9|17|19|32|33'); do trap "echo caught $signal" "$signal"; done
trap "echo caught $1; [ ! -e /tmp/preStop ] || { cp /witness/value /data/value; exit $2; }" "$1"
sleep 2147483647 &
echo ready
while :; do wait; done
