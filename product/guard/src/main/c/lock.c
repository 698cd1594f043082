// The supervisor of `highlander lock`: the process that the caller sees, waits for and signals.
//
//   supervisor      in the caller's process group; stops on Ctrl-Z, so that the shell notices
//   +- sentinel     in the caller's process group; tells which signals went to the whole group
//   +- JVM          in a session of its own; holds the lease
//   +- gate         in a process group of its own; enforces the deadline
//      +- command   in the caller's process group, with the caller's terminal, descriptors and environment
//
// So nothing that is sent to the caller's group reaches the gate or the renewals. If the supervisor dies, the gate kills the command.
// If the gate dies, the supervisor does. If the JVM dies, it is restarted, and the deadline stands meanwhile.
#include "lock.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum {
    MAX_CHILDREN = 256,
    MAX_JVM_RESTARTS = 3,
    ORPHAN_POLL_MS = 50,
    // `timeout` signals its child, and then the group.
    GROUP_SIGNAL_DELAY_MS = 10,
    // How long the release may take after a signal that found the command gone.
    RELEASE_TIMEOUT_MS = 5000,
};

enum phase {
    STARTING, // the JVM has not asked for the gate yet
    GATE_RUNS,
    KILLING_ORPHANS, // the gate was killed
    RELEASING,       // no process of the command is left
    FINISHED,
};

static struct {
    enum phase phase;
    int exit_code;
    bool interrupted;
    bool release_limited;
    bool unkillable_orphans;
    char *directory;
    char **jvm_command;
    int jvm_restarts;
    pid_t jvm, sentinel, gate; // 0 when there is none
    int jvm_channel, sentinel_channel, signals;
    // What the caller had, and the command gets.
    char **environment;
    sigset_t signal_mask;
    struct sigaction child_action;
    // Children from before the caller's exec, such as its process substitutions.
    pid_t inherited[MAX_CHILDREN];
    size_t inherited_count;
} lock;

static void tell_jvm(enum lock_message type, int value) {
    send(lock.jvm_channel, (unsigned char[]){(unsigned char)type, (unsigned char)value}, 2, MSG_NOSIGNAL | MSG_DONTWAIT);
}

static void finish(int code) {
    lock.exit_code = code;
    lock.phase = FINISHED;
}

// Becomes the gate, with these options before those in the file.
static int run_gate(const char *arguments_file, char **options) {
    int count = count_words(options);
    char **arguments = lock_read_words(arguments_file, (size_t)count);
    if (arguments == NULL || setpgid(0, 0) < 0) {
        fail("lock: cannot start the gate with %s: %m", arguments_file);
    }
    memcpy(arguments, options, (size_t)count * sizeof *options);
    int code = run_main(count_words(arguments), arguments);
    free(arguments);
    return code;
}

// Undoes in the gate's process what the supervisor has changed.
static void restore_caller_state(void) {
    close(lock.jvm_channel);
    close(lock.sentinel_channel);
    close(lock.signals);
    environ = lock.environment;
    sigaction(SIGCHLD, &lock.child_action, NULL);
    sigprocmask(SIG_SETMASK, &lock.signal_mask, NULL);
}

static void start_gate(void) {
    int parent[2]; // never written: its end tells the gate that the supervisor is dead
    pid_t group = getpgrp();
    if (pipe2(parent, O_CLOEXEC) < 0 || (lock.gate = fork()) < 0) {
        say("lock: cannot start the gate: %m");
        lock.gate = 0;
        finish(EXIT_GATE_FAILED);
        return;
    }
    if (lock.gate == 0) {
        char file[PATH_MAX], group_text[16], parent_text[16];
        snprintf(file, sizeof file, "%s/arguments", lock.directory);
        snprintf(group_text, sizeof group_text, "%d", (int)group);
        snprintf(parent_text, sizeof parent_text, "%d", parent[0]);
        close(parent[1]);
        restore_caller_state();
        _exit(run_gate(file, (char *[]){"--group", group_text, "--parent", parent_text, NULL}));
    }
    setpgid(lock.gate, lock.gate);
    close(parent[0]);
    lock.phase = GATE_RUNS;
}

static void read_jvm_message(void) {
    unsigned char message[2];
    if (recv(lock.jvm_channel, message, sizeof message, MSG_WAITALL) != sizeof message) {
        close(lock.jvm_channel);
        lock.jvm_channel = -1;
    } else if (message[0] == LOCK_START && lock.phase == STARTING) {
        start_gate();
    } else if (message[0] == LOCK_TERMINATE && lock.gate > 0) {
        kill(lock.gate, SIGTERM);
    } else if (message[0] == LOCK_FINISH && (lock.phase == STARTING || lock.phase == RELEASING)) {
        finish(message[1]);
    }
}

static void command_gone(enum lock_message how) {
    lock.phase = RELEASING;
    if (lock.jvm > 0) {
        tell_jvm(how, lock.exit_code);
        kill(lock.jvm, SIGCONT);
    } else {
        say("lock: the JVM that held the lease has ended; the lease expires by itself");
        finish(lock.exit_code);
    }
}

static size_t list_children(pid_t *children, size_t capacity) {
    char text[4096], *end;
    size_t count = 0;
    if (read_file(AT_FDCWD, "/proc/thread-self/children", text, sizeof text) > 0) {
        // A number that was cut off has no space after it.
        for (char *next = text; count < capacity && (children[count] = (pid_t)strtol(next, &end, 10)) > 0 && *end == ' '; next = end) {
            count++;
        }
    }
    return count;
}

static bool is_orphan(pid_t child) {
    for (size_t i = 0; i < lock.inherited_count; i++) {
        if (lock.inherited[i] == child) {
            return false;
        }
    }
    return child != lock.jvm && child != lock.sentinel;
}

// One generation a call: the children of those that it kills are adopted by this process.
static void kill_orphans(void) {
    pid_t children[2 * MAX_CHILDREN];
    bool found = false;
    for (size_t i = list_children(children, 2 * MAX_CHILDREN); i-- > 0;) {
        if (is_orphan(children[i])) {
            found = true;
            if (kill(children[i], SIGKILL) < 0 && errno == EPERM && !lock.unkillable_orphans) {
                lock.unkillable_orphans = true;
                tell_jvm(LOCK_UNKILLABLE, 0);
            }
        }
    }
    if (!found) {
        command_gone(LOCK_KILLED);
    }
}

static void gate_changed(int status) {
    if (WIFSTOPPED(status)) {
        kill(lock.gate, SIGCONT);
        return;
    }
    lock.gate = 0;
    lock.exit_code = exit_code(status);
    if (WIFEXITED(status)) {
        command_gone(LOCK_EXITED);
    } else {
        lock.phase = KILLING_ORPHANS;
    }
}

static bool command_runs(void) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/status", lock.directory);
    struct status status;
    int file = status_open_live((struct location){AT_FDCWD, path}, &status);
    if (file < 0) {
        return false;
    }
    close(file);
    return status.state != WAITING && !(status.flags & FLAG_LINGERING);
}

static void jvm_ended(int status) {
    lock.jvm = 0;
    close(lock.jvm_channel);
    lock.jvm_channel = -1;
    if (lock.phase == STARTING || lock.phase == RELEASING) {
        finish(lock.phase == STARTING ? exit_code(status) : lock.exit_code);
        return;
    }
    // The lease's claim is the gate's id, so another JVM goes on with it.
    if (lock.jvm_restarts++ < MAX_JVM_RESTARTS) {
        pid_t pid = lock_start_jvm(lock.jvm_command, lock.directory, &lock.jvm_channel);
        lock.jvm = pid > 0 ? pid : 0;
        lock.unkillable_orphans = false;
    }
    if (lock.jvm == 0 && lock.gate > 0 && !command_runs()) {
        kill(lock.gate, SIGTERM);
    }
}

static void reap_children(void) {
    int status;
    for (pid_t pid; lock.phase != FINISHED && (pid = waitpid(-1, &status, WNOHANG | WUNTRACED)) > 0;) {
        if (pid == lock.gate) {
            gate_changed(status);
        } else if (pid == lock.jvm && !WIFSTOPPED(status)) {
            jvm_ended(status);
        } else if (pid == lock.sentinel && !WIFSTOPPED(status)) {
            lock.sentinel = 0;
        }
    }
}

// Whether the signal would end a process that has the caller's dispositions.
static bool is_fatal(int number) {
    struct sigaction action;
    return number != SIGWINCH && number != SIGURG && !sigismember(&lock.signal_mask, number) && sigaction(number, NULL, &action) == 0
           && action.sa_handler != SIG_IGN;
}

static bool went_to_group(int number) {
    nanosleep(&(struct timespec){.tv_nsec = GROUP_SIGNAL_DELAY_MS * 1000000L}, NULL);
    if (!lock_sentinel_got(lock.sentinel_channel, number)) {
        return false;
    }
    // If it was sent to this process first, the group's copy is still pending.
    sigset_t copy;
    sigemptyset(&copy);
    sigaddset(&copy, number);
    sigtimedwait(&copy, NULL, &(struct timespec){0});
    return true;
}

// The command is to get each signal once, whether it was sent to this process or to the group.
static void handle_signal(int number) {
    bool running = command_runs();
    bool delivered = went_to_group(number) && running;
    lock.interrupted |= number == SIGINT && is_fatal(number);
    if (lock.phase == GATE_RUNS && (running || is_fatal(number))) {
        sigqueue(lock.gate, number, (union sigval){.sival_int = delivered ? SENT_TO_GROUP : 0});
    } else if (lock.phase == STARTING && is_fatal(number)) {
        finish(128 + number);
    } else if (lock.phase == RELEASING && is_fatal(number)) {
        lock.release_limited = true;
    }
}

static void supervise(void) {
    while (lock.phase != FINISHED) {
        struct pollfd ready[] = {{.fd = lock.signals, .events = POLLIN}, {.fd = lock.jvm_channel, .events = POLLIN}};
        int timeout = lock.phase == KILLING_ORPHANS ? ORPHAN_POLL_MS : lock.release_limited ? RELEASE_TIMEOUT_MS : -1;
        struct signalfd_siginfo received;
        if (poll(ready, 2, timeout) == 0 && lock.release_limited) {
            finish(lock.exit_code);
        } else if (ready[1].revents != 0) {
            read_jvm_message();
        } else if (ready[0].revents != 0 && read(lock.signals, &received, sizeof received) == sizeof received) {
            if (received.ssi_signo == SIGCHLD) {
                reap_children();
            } else {
                handle_signal((int)received.ssi_signo);
            }
        }
        if (lock.phase == KILLING_ORPHANS) {
            kill_orphans();
        }
    }
}

static bool take_over_signals(void) {
    sigset_t handled;
    sigfillset(&handled);
    const int job_control[] = {SIGTSTP, SIGTTIN, SIGTTOU, SIGCONT};
    for (size_t i = 0; i < sizeof job_control / sizeof *job_control; i++) {
        sigdelset(&handled, job_control[i]);
    }
    sigprocmask(SIG_BLOCK, &handled, &lock.signal_mask);
    sigaction(SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL}, &lock.child_action);
    lock.signals = signalfd(-1, &handled, SFD_CLOEXEC | SFD_NONBLOCK);
    return lock.signals >= 0;
}

static void end_child(pid_t pid) {
    if (pid > 0) {
        kill(pid, SIGKILL);
        waitpid(pid, NULL, 0);
    }
}

// A shell goes on with its script after Ctrl-C unless the program that it waited for has died of SIGINT.
static void die_of_interrupt(void) {
    sigset_t interrupt;
    sigemptyset(&interrupt);
    sigaddset(&interrupt, SIGINT);
    raise(SIGINT);
    sigprocmask(SIG_UNBLOCK, &interrupt, NULL);
}

static int supervisor_main(const char *environment_file, char **jvm_command) {
    bool ready = take_over_signals() && prctl(PR_SET_CHILD_SUBREAPER, 1) == 0;
    lock.environment = lock_read_words(environment_file, 0);
    if (lock.environment == NULL) {
        lock.environment = environ;
    } else {
        unlink(environment_file);
    }
    lock.inherited_count = list_children(lock.inherited, MAX_CHILDREN);
    lock.jvm_command = jvm_command;
    lock.directory = lock_create_directory();
    if (lock.directory == NULL) {
        fail("lock: cannot create a directory in /dev/shm or /tmp (%m); set TMPDIR to a writable directory");
    }
    if (ready && (lock.sentinel = lock_start_sentinel(&lock.sentinel_channel)) > 0
        && (lock.jvm = lock_start_jvm(jvm_command, lock.directory, &lock.jvm_channel)) > 0) {
        supervise();
    } else {
        say("lock: cannot start its processes: %m");
        finish(EXIT_GATE_FAILED);
    }
    end_child(lock.jvm);
    end_child(lock.sentinel);
    lock_remove_directory(lock.directory);
    if (lock.interrupted && lock.exit_code == 128 + SIGINT) {
        die_of_interrupt();
    }
    return lock.exit_code;
}

// lock --save-environment PID           for a launcher, as a shell changes the environment that it passes on
// lock --environment FILE -- JAVA...    the supervisor; if FILE cannot be read, the command gets this process's environment
// lock --run FILE                       only the gate, for a JVM that no launcher has started
int lock_main(int argc, char **argv) {
    if (argc == 2 && strcmp(argv[0], "--save-environment") == 0) {
        return lock_save_environment(argv[1]);
    }
    if (argc > 3 && strcmp(argv[0], "--environment") == 0 && strcmp(argv[2], "--") == 0) {
        return supervisor_main(argv[1], argv + 3);
    }
    if (argc == 2 && strcmp(argv[0], "--run") == 0) {
        return run_gate(argv[1], (char *[]){NULL});
    }
    fail("`highlander-gate lock` is started by `highlander lock`; run that instead");
}
