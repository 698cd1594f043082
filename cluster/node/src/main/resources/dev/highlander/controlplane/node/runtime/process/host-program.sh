# shellcheck shell=sh source=/dev/null
# Starts a host program: relay STEP DIRECTORY [COMMAND...]. Each attempt's directory has a copy of this script, named "relay".
#
#   supervise   claims the attempt, copies its output and records its exit code, whether or not `up` runs
#   start       in a session of its own: records its PID and joins the cgroups
#   granted     only with a lease: the gate runs this step once it holds the lease
#   exec        a probe, a hook or `kubectl exec`
#   run         as the program's user: sets directory and variables, and becomes the command
#
# HostLauncher.java writes the files cgroups, gate, command, user and environment. Each is a list of words, and sourcing it
# puts those words before "$@". Descriptor 3 takes the "ok" for the node, and descriptor 8 the cause of a failed start.
# HostStops.java has the rules for stopping.

# Sets pid, session and started. The start time tells a process from a later one with the same PID.
identify() {
    read -r pid _ _ _ _ session _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ started _ </proc/self/stat
}

fail() { # MESSAGE CODE
    printf '%s\n' "$1" >&8
    exit "${HIGHLANDER_REFUSED:-$2}"
}

# On a full disk cat drops what it has read and is restarted, so the program neither blocks nor gets SIGPIPE.
# If a process outlives its run and keeps the pipe, the node deletes the file and kills cat. Further output is then discarded.
copy_output() {
    trap '' HUP INT QUIT TERM USR1 USR2 ALRM
    exec <output >>stdout 2>/dev/null
    until cat; do
        [ $? != 127 ] || exit
        [ -e stdout ] || exec cat >/dev/null
    done
}

supervise() {
    # The node signals only the program, so SIGTERM here means that the machine shuts down.
    trap : HUP INT QUIT USR1 USR2 ALRM
    trap 'true >interrupted' TERM
    umask 077
    # As under cron, standard output and standard error share one pipe. Any user's program may open it as /dev/stdout.
    mkfifo -m 666 output && identify && read -r boot </proc/sys/kernel/random/boot_id || exit 125

    # Linking fails if the name exists, so only one supervisor ever runs the command.
    echo "$pid $started $session $boot" >"claim.$pid" || exit 125
    ln "claim.$pid" claim 2>/dev/null || exit 126

    copy_output &
    copier=$!
    exec 4>output
    # In the foreground, because a background command ignores SIGINT and SIGQUIT.
    (exec setsid sh ./relay start "$PWD" 3>&1 >&4 2>&4 4>&- </dev/null)
    code=$?
    exec 4>&-

    # The node has filled this file, so overwriting it needs no free space. A copy-on-write file system does, and we wait for it.
    # Meanwhile, and on a read-only disk, the node finds the code in this process's name.
    until echo "$code end" 1<>./exit || [ ! -e claim ]; do
        printf 'exited %s' $code >/proc/self/comm
        sleep 1
    done

    # A shutdown signals one process after the other, and the command may have exited before our turn: stay for a moment.
    # Not if that would delay a stop that the node asked for, or the end of a short command.
    IFS=' .' read -r seconds hundredths _ </proc/uptime
    now=$seconds$hundredths
    case $code in
    0 | 143) [ -e stopping ] || [ -e interrupted ] || [ $((now - started)) -lt 50 ] || sleep 0.2 ;;
    esac

    # The exit of this shell tells the node that all output is in the file. A signal ends a wait early.
    while kill -0 $copier 2>/dev/null; do wait $copier; done
}

join_cgroups() {
    . ./cgroups
    for file; do
        echo 0 >"$file" || fail 'cannot join its control group' 126
    done
}

start() {
    [ ! -s problem ] || exit 128 # the node has found no such account or envFile
    exec 8>>problem
    HIGHLANDER_REFUSED=125 # a fault of the machine, for which the node retries the start
    join_cgroups
    export HIGHLANDER_REFUSED=128
    identify && echo "$pid $started end" >pid || exit 125
    # A stop that arrived before the PID was recorded could not send a signal.
    [ ! -e stopping ] || exit 143
    if [ -e gate ]; then
        . ./gate
        echo ok >&3
        exec "$@" 3>/dev/null
    fi
    . ./command
    change_user "$@"
}

granted() {
    identify && echo "$pid $started end" >program-pid
    . ./command
    change_user "$@"
}

# The program's user may not enter this directory, and gets script and environment as open descriptors.
change_user() { # COMMAND...
    exec 7<relay 9<environment
    [ -e user ] || run "$@"
    set -- sh /proc/self/fd/7 run / "$@"
    . ./user
    cd / && exec "$@"
}

# The words of the environment are: DIRECTORY [NAME=VALUE]... -- [env -- NAME=VALUE...]
# Only now do they apply, because a variable such as LD_PRELOAD must not take effect as root.
run() { # COMMAND...
    highlander_command=$1
    highlander_words=$(cat <&9) || fail 'cannot read its environment' 126
    eval "$highlander_words"
    umask 022
    { cd / && cd -- "$1"; } 2>/dev/null ||
        fail "the directory $1 does not exist, or the program's user may not enter it; set another \`workingDir\`" 126
    unset PWD OLDPWD SHLVL _
    while shift && [ "$1" != -- ]; do
        export "${1?}"
    done
    shift
    check_command "$highlander_command"
    unset HIGHLANDER_REFUSED
    echo ok >&3
    exec "$@" 3>&- 7<&- 8>&- 9<&-
}

check_command() {
    case $1 in
    */*)
        [ -e "$1" ] || fail "exec: \"$1\": stat $1: no such file or directory" 127
        if [ ! -x "$1" ] || [ -d "$1" ]; then fail "exec: \"$1\": permission denied" 126; fi
        ;;
    *) command -v -- "$1" >/dev/null || fail "exec: \"$1\": executable file not found in \$PATH" 127 ;;
    esac
}

step=$1
cd "$2" || exit 125
shift 2
case $step in
supervise) supervise ;;
start) start "$@" ;;
granted) granted "$@" ;;
exec)
    exec 8>&2 3>/dev/null
    join_cgroups
    change_user "$@"
    ;;
run) run "$@" ;;
esac
