# relay DIRECTORY SUPERVISOR...
# Runs the supervisor with two pipes as descriptors 4 and 5, and appends what they carry to the attempt's stdout and stderr.
# A program that had the files themselves would truncate them by "> /dev/stderr". This runs outside the container's namespaces,
# needs no agent, and exits when the last writer has gone and everything is copied.
cd "$1" || exit 125
shift
signals='HUP INT QUIT TERM USR1 USR2 ALRM'

# A shutdown may signal every process, and programs still write during their grace period.
# On a full disk cat drops what it has read and is restarted, so the program neither blocks nor gets SIGPIPE.
copy() {
    trap '' $signals
    exec >>"$1" 2>/dev/null 3>&- 5>&-
    until cat; do [ $? != 127 ] || exit; done
}

trap : $signals
exec 3>&1
{
    trap : $signals
    exec "$@" 4>&1 >&3 3>&- | copy stdout
} 5>&1 | copy stderr
