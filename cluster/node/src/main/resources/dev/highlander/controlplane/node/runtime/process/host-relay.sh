# relay DIRECTORY
# What relay.sh is to a container, for a host program. There are no namespaces to enter, so this shell is the supervisor too.
# As under cron, standard output and standard error share one pipe, which keeps their order.
cd "$1" && mkfifo output || exit 125
signals='HUP INT QUIT TERM USR1 USR2 ALRM'
trap : $signals

# On a full disk cat drops what it has read and is restarted, so the program neither blocks nor gets SIGPIPE.
# If a process outlives its run and keeps the pipe, the agent deletes the file and kills cat. Further output is then discarded.
(
    trap '' $signals
    exec <output >>stdout 2>/dev/null
    until cat; do
        [ $? != 127 ] || exit
        [ -e stdout ] || exec cat >/dev/null
    done
) &
copier=$!

exec 4>output 5>&4
. ./init
exec 4>&- 5>&-

# The exit of this shell tells the agent that all output is in the file. A signal ends a wait early.
while kill -0 $copier 2>/dev/null; do wait $copier; done
