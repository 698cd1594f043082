# The supervisor of one attempt of one container; argument: the attempt's directory. Standard output: a pipe on which the
# launch script reports "ok". It claims the attempt, starts it and records its exit code, whether or not an agent runs.
# Descriptors 4 and 5 are the pipes for the command's output; see relay.sh.
# Only paths relative to the directory are used after the start: a volume may hide every other way to it.
# shellcheck shell=sh disable=SC2034,SC2238 # read names the fields that it skips, and "exit" is a file
cd "$1" || exit 125

# 1. Identify this process. Field 6 is the session, and field 22 the start time, which detects PID reuse.
#    The shell reads them itself before /proc is remounted, so these are host PIDs.
read -r pid comm state parent group session tty tpgid flags minflt cminflt majflt cmajflt utime stime cutime cstime \
    priority nice threads itreal start rest < /proc/self/stat || exit 125
read -r boot < /proc/sys/kernel/random/boot_id || exit 125

# 2. Claim the attempt. Linking fails if the name exists, so only one supervisor ever runs the command.
umask 077
echo "$pid $start $session $boot" > "claim.$pid" || exit 125
ln "claim.$pid" claim 2>/dev/null || exit 126

# 3. A container with stdin reads from a FIFO. A shell holds it open, so that the first detach does not cause EOF,
#    until something is written to the second FIFO.
input=/dev/null
if [ -e reads ]; then
    mkfifo stdin stdin.end || exit 125
    ( exec 7>stdin && read -r word < stdin.end ) >/dev/null 2>&1 </dev/null 4>&- 5>&- &
    input=stdin
fi

# 4. Run it in the foreground, because a background command ignores SIGINT and SIGQUIT. Caught signals are reset
#    in the child; ignored ones would stay ignored.
#    A subshell execs the command, so that messages of this shell ("Killed") stay out of its output.
#    The agent signals only the command, whose own session keeps its "kill 0" from us. So SIGTERM here means a shutdown.
trap : HUP INT QUIT USR1 USR2 ALRM
trap 'true > interrupted' TERM
# Whichever user the command becomes may open /dev/stdout.
chmod 666 /proc/self/fd/4 /proc/self/fd/5
IFS=' .' read -r seconds hundredths rest < /proc/uptime
began=$seconds$hundredths
if [ -e terminal ]; then
    # This relays between the terminal and the output, and passes on the exit code.
    ( exec setsid script -qefc 'stty echo; exec sh ./launch' /dev/null 3>&1 >&4 2>&5 4>&- 5>&- <"$input" )
else
    ( exec setsid sh ./launch 3>&1 >&4 2>&5 4>&- 5>&- <"$input" )
fi
code=$?

# 5. Write the exit code with a terminator, so that readers can ignore a partial write.
#    The agent has filled the file, so overwriting it needs no free space. A copy-on-write file system does, and we wait for it.
#    Meanwhile, and on a read-only disk, the agent finds the code in this process's name.
until echo "$code end" 1<>exit || [ ! -e claim ]; do
    printf 'exited %s' $code > /proc/self/comm
    sleep 1
done

# 6. A shutdown signals one process after the other, and the command may have exited before our turn: stay for a moment.
#    Not if that would delay a stop that the agent asked for, or what follows a short command such as an init container.
IFS=' .' read -r seconds hundredths rest < /proc/uptime
case $code in
0 | 143) [ -e stopping ] || [ -e interrupted ] || [ $(($seconds$hundredths - began)) -lt 50 ] || sleep 0.2 ;;
esac
