// The reaper: host DIRECTORY MODE GRACE STOP_SIGNAL [--stop-as-group] [--stdin] [--lease DIRECTORY EPOCH DURATION]
//
// It claims the attempt, forks the gate, copies the output, and records the exit code, whether or not `up` runs.
// The program writes "ok" to the reaper's standard output just before it becomes the command.
#include "host.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { KILL_INTERVAL = 2, SHORT_COMMAND = 50, SHUTDOWN_WAIT_MILLIS = 200, EXIT_ALREADY_CLAIMED = 126 };
enum { SIGNALS, OUTPUT, GATE, SOURCES };

static struct pollfd sources[SOURCES];
static int output_file;
static bool interrupted;

static struct host_options parse_options(int argc, char **argv) {
    static const char *const modes[] = {"PROCESS", "EXCLUSIVE_RUN", "CONCURRENT_RUN"};
    int mode = argc < 4 ? -1 : MODE_CONCURRENT_RUN;
    while (mode >= 0 && strcmp(argv[1], modes[mode]) != 0) {
        mode--;
    }
    if (mode < 0) {
        fail("usage: highlander-gate host DIRECTORY MODE GRACE STOP_SIGNAL [OPTION]...");
    }
    struct host_options options = {
        .mode = (enum host_mode)mode, .grace = parse_number("grace", argv[2]), .stop_signal = parse_signal("stop signal", argv[3])};
    for (int i = 4; i < argc; i++) {
        if (strcmp(argv[i], "--stop-as-group") == 0) {
            options.stop_as_group = true;
        } else if (strcmp(argv[i], "--stdin") == 0) {
            options.open_input = true;
        } else if (strcmp(argv[i], "--lease") == 0 && i + 3 < argc) {
            options.epoch_directory = argv[++i];
            options.epoch = parse_number("epoch", argv[++i]);
            options.lease = parse_number("lease", argv[++i]);
        } else {
            fail("host: unknown option %s", argv[i]);
        }
    }
    return options;
}

// Linking fails if the name exists, so only one reaper ever runs the command.
static void claim_attempt(void) {
    char boot[64], name[32], text[160];
    if (read_file(AT_FDCWD, "/proc/sys/kernel/random/boot_id", boot, sizeof boot) <= 0) {
        fail("cannot read the boot id: %m");
    }
    snprintf(name, sizeof name, "claim.%d", getpid());
    snprintf(text, sizeof text, "%d %llu %d %s", getpid(), own_start_time(), getsid(0), boot);
    if (!create_file(AT_FDCWD, name, text)) {
        fail("cannot claim the attempt: %m");
    }
    if (link(name, "claim") != 0) {
        _exit(EXIT_ALREADY_CLAIMED);
    }
}

// On a full disk the output is dropped, so the program neither blocks nor gets SIGPIPE. Returns the number of bytes.
static ssize_t copy_output(void) {
    static char buffer[64 * 1024];
    ssize_t length = read(sources[OUTPUT].fd, buffer, sizeof buffer);
    if (length == 0) {
        sources[OUTPUT].fd = -1;
    }
    for (ssize_t done = 0, written; done < length && (written = write(output_file, buffer + done, (size_t)(length - done))) > 0;) {
        done += written;
    }
    return length;
}

// The node signals only the gate's FIFO, so SIGTERM here means that the machine shuts down.
static void read_signals(void) {
    struct signalfd_siginfo received;
    while (read(sources[SIGNALS].fd, &received, sizeof received) == sizeof received) {
        if (received.ssi_signo == SIGTERM && !interrupted) {
            interrupted = create_file(AT_FDCWD, "interrupted", "");
        }
    }
}

static void write_remaining(const struct outcome *outcome) {
    char text[MOST_NAMED * 12 + 1] = "";
    if (read(sources[GATE].fd, text, sizeof text) <= 0) {
        sources[GATE].fd = -1;
        return;
    }
    text[0] = '\0';
    for (int i = 0, length = 0; i < MOST_NAMED && outcome->remaining[i] != 0; i++) {
        length += snprintf(text + length, sizeof text - (size_t)length, "%d\n", outcome->remaining[i]);
    }
    // It only serves a status, so a disk may refuse it.
    if (create_file(AT_FDCWD, "remaining.new", text)) {
        rename("remaining.new", "remaining");
    }
}

// Returns the gate's wait status.
static int await_gate(pid_t gate, const struct outcome *outcome) {
    for (;;) {
        poll(sources, SOURCES, -1);
        if (sources[OUTPUT].revents != 0) {
            copy_output();
        }
        if (sources[GATE].revents != 0) {
            write_remaining(outcome);
        }
        int wait_status;
        if (sources[SIGNALS].revents != 0) {
            read_signals();
            if (waitpid(gate, &wait_status, WNOHANG | WUNTRACED) != gate) {
                continue;
            }
            if (!WIFSTOPPED(wait_status)) {
                return wait_status;
            }
            kill(gate, SIGCONT);
        }
    }
}

static void kill_descendants(void) {
    for (pid_t ended; (ended = waitpid(-1, NULL, WNOHANG)) >= 0 || errno != ECHILD;) {
        if (ended <= 0) {
            tree_kill();
            sleep_for(KILL_INTERVAL);
        }
    }
}

// Only what the pipe holds now, because a process that outlives its run may write for ever.
static void copy_last_output(void) {
    int left = 0;
    if (sources[OUTPUT].fd >= 0 && ioctl(sources[OUTPUT].fd, FIONREAD, &left) == 0) {
        for (ssize_t length; left > 0 && (length = copy_output()) > 0;) {
            left -= (int)length;
        }
    }
}

// A shutdown signals one process after the other, and the command may have exited before our turn.
static void await_shutdown_signal(const struct outcome *outcome, centis started) {
    read_signals();
    if ((outcome->code == 0 || outcome->code == 128 + SIGTERM) && !(outcome->flags & OUTCOME_STOPPED) && !interrupted
        && now() - started >= SHORT_COMMAND) {
        poll(&sources[SIGNALS], 1, SHUTDOWN_WAIT_MILLIS);
        read_signals();
    }
}

// The node has filled the file, so overwriting it needs no free space. A copy-on-write file system does, and we wait for it.
// Meanwhile, and on a read-only disk, the node finds the result in this process's name. The file's time is that of the end.
static void record_exit(const struct outcome *outcome, struct timespec ended) {
    char text[24], name[16];
    int length = snprintf(text, sizeof text, "%d %u end\n", outcome->code, outcome->flags);
    snprintf(name, sizeof name, "exited %d %u", outcome->code & 255, outcome->flags & 255);
    for (;;) {
        int file = open("exit", O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
        bool written = file >= 0 && write(file, text, (size_t)length) == length;
        futimens(file, (struct timespec[]){ended, ended});
        close(file);
        if (written || access("claim", F_OK) != 0) {
            prctl(PR_SET_NAME, "gate-reaper");
            return;
        }
        prctl(PR_SET_NAME, name);
        sleep_for(100);
    }
}

// Processes that outlive their run must neither block nor get SIGPIPE.
static void discard_further_output(void) {
    close(STDOUT_FILENO);
    close(output_file);
    output_file = -1;
    sources[GATE].fd = -1;
    if (chdir("/") != 0) {
        return;
    }
    while (sources[OUTPUT].fd >= 0 && poll(sources, SOURCES, -1) >= 0) {
        struct signalfd_siginfo received;
        if (read(sources[SIGNALS].fd, &received, sizeof received) > 0) {
            while (waitpid(-1, NULL, WNOHANG) > 0) {
            }
        }
        if (sources[OUTPUT].revents != 0) {
            copy_output();
        }
    }
}

static pid_t fork_gate(const struct host_options *options, struct outcome *outcome) {
    int output[2], link[2];
    struct gate_files files = {.signals = sources[SIGNALS].fd, .listener = handlers_listen()};
    files.control = fifo_create(AT_FDCWD, "control", 0600, O_RDWR | O_NOATIME);
    output_file = open("stdout", O_WRONLY | O_APPEND | O_CLOEXEC);
    // As under cron, standard output and standard error share one pipe. Any user's program may open it as /dev/stdout.
    if (output_file < 0 || pipe2(output, O_CLOEXEC) != 0 || fchmod(output[1], 0666) != 0
        || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, link) != 0) {
        fail("cannot open the program's output: %m");
    }
    pid_t gate = fork();
    if (gate < 0) {
        fail("cannot start the gate: %m");
    }
    if (gate == 0) {
        close(output_file);
        close(output[0]);
        close(link[0]);
        files.output = output[1];
        files.reaper = link[1];
        _exit(host_gate(options, &files, outcome));
    }
    close(files.listener);
    close(files.control);
    close(output[1]);
    close(link[1]);
    sources[OUTPUT] = (struct pollfd){.fd = output[0], .events = POLLIN};
    sources[GATE] = (struct pollfd){.fd = link[0], .events = POLLIN};
    return gate;
}

int host_main(int argc, char **argv) {
    sources[SIGNALS] = (struct pollfd){.fd = signals_open(), .events = POLLIN};
    struct host_options options = parse_options(argc, argv);
    centis started = now();
    struct outcome *outcome = mmap(NULL, sizeof *outcome, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    umask(077);
    if (outcome == MAP_FAILED || (getsid(0) != getpid() && setsid() < 0) || chdir(argv[0]) != 0) {
        fail("cannot supervise %s: %m", argv[0]);
    }
    // With different names and process groups, one `pkill` does not end both reaper and gate.
    prctl(PR_SET_NAME, "gate-reaper");
    tree_open();
    lease_join(&options);
    claim_attempt();

    int wait_status = await_gate(fork_gate(&options, outcome), outcome);
    if (!outcome->is_final) {
        kill_descendants();
        bool lease_lost = (outcome->flags & OUTCOME_LEASE_LOST) || (WIFSIGNALED(wait_status) && lease_has_ended());
        outcome->code = lease_lost ? EXIT_LEASE_LOST : exit_code(wait_status);
        outcome->flags = OUTCOME_STOPPED | (lease_lost ? OUTCOME_LEASE_LOST : OUTCOME_GATE_DIED);
    }
    lease_leave();
    struct timespec ended;
    clock_gettime(CLOCK_REALTIME, &ended);
    copy_last_output();
    await_shutdown_signal(outcome, started);
    record_exit(outcome, ended);
    discard_further_output();
    return 0;
}
