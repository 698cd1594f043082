// What the gate adds for a host program with a lease. No PID namespace ends that program's processes together with the gate.
//
//   reaper          the process that the node signals and waits for
//   +- gate         enforces the deadline
//      +- command   in a session of its own
//
// If the reaper dies, the gate kills the program. If the gate dies, the reaper does. Both hold the lock on the status file, so the agent
// releases the lease only after that. HostStops.java states the rules for an orderly stop, which are the same with and without a lease.
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MAX_SESSIONS = 1024, MAX_SIGNALLED = 4096, KILL_INTERVAL = 2 };

static pid_t sessions[MAX_SESSIONS];
static int session_count;
static int signal_to_send;
static bool found;

// The processes that have had their turn in a descending stop. Those that do not fit are killed after the grace period.
static struct {
    pid_t pid;
    bool is_shell;
} signalled[MAX_SIGNALLED];
static int signalled_count, round_start;

// Passes signals on to the gate until it has ended. Returns its wait status.
static int await_gate(pid_t gate, int signals) {
    for (;;) {
        int wait_status;
        if (waitpid(gate, &wait_status, WNOHANG | WUNTRACED) == gate) {
            if (!WIFSTOPPED(wait_status)) {
                return wait_status;
            }
            kill(gate, SIGCONT);
        }
        struct signalfd_siginfo received;
        poll(&(struct pollfd){.fd = signals, .events = POLLIN}, 1, -1);
        if (read(signals, &received, sizeof received) == sizeof received && received.ssi_signo != SIGCHLD) {
            kill(gate, (int)received.ssi_signo);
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

int host_fork_gate(int signals, int status_file) {
    int parent[2]; // never written
    pid_t gate = pipe2(parent, O_CLOEXEC) == 0 ? fork() : -1;
    if (gate < 0) {
        fail("cannot start the gate: %m");
    }
    if (gate == 0) {
        close(parent[1]);
        setpgid(0, 0);
        tree_open();
        return parent[0];
    }
    // With different names and process groups, one `pkill` does not end both.
    prctl(PR_SET_NAME, "gate-reaper");
    int wait_status = await_gate(gate, signals);
    struct status status;
    if (!status_read(status_file, &status) || status.state < DONE) {
        kill_descendants();
        say("the program was killed because its gate has died");
    }
    _exit(exit_code(wait_status));
}

void host_begin_run(pid_t command) {
    sessions[session_count++] = command;
}

// The command counts from its fork, before it has its session. With more sessions than fit, daemons count too.
static bool belongs_to_run(pid_t pid) {
    pid_t session = getsid(pid);
    for (int i = 0; i < session_count; i++) {
        if (sessions[i] == session || sessions[i] == pid) {
            return true;
        }
    }
    return session_count == MAX_SESSIONS;
}

// A descendant with its own session, such as the command of `su`, looks like a daemon once its parent has ended.
static void note_session(pid_t pid) {
    pid_t session = getsid(pid);
    if (session > 0 && !belongs_to_run(pid) && belongs_to_run(tree_parent(pid))) {
        sessions[session_count++] = session;
    }
}

static void signal_if_in_run(pid_t pid) {
    if (belongs_to_run(pid)) {
        tree_signal(pid, signal_to_send);
    }
}

void host_signal_run(int signal) {
    signal_to_send = signal;
    tree_visit(note_session);
    tree_visit(signal_if_in_run);
}

static int find_signalled(pid_t pid) {
    for (int i = 0; i < signalled_count; i++) {
        if (signalled[i].pid == pid) {
            return i;
        }
    }
    return -1;
}

static bool is_shell(const char *program) {
    static const char *const shells[] = {"sh", "ash", "bash", "busybox", "dash", "ksh", "zsh"};
    for (size_t i = 0; i < sizeof shells / sizeof shells[0]; i++) {
        if (strcmp(program, shells[i]) == 0) {
            return true;
        }
    }
    return false;
}

// A process's turn comes when it has no parent but the gate, or together with the shell that is its parent.
static void signal_if_due(pid_t pid) {
    bool is_run = session_count > 0;
    if (signalled_count == MAX_SIGNALLED || find_signalled(pid) >= 0 || (is_run && !belongs_to_run(pid))) {
        return;
    }
    pid_t parent = tree_parent(pid);
    int above = find_signalled(parent);
    char program[32];
    if ((parent == getpid() || (above >= round_start && signalled[above].is_shell)) && tree_program(pid, program, sizeof program)) {
        signalled[signalled_count].pid = pid;
        signalled[signalled_count++].is_shell = is_shell(program);
        if (strcmp(program, "tee") != 0) {
            tree_signal(pid, signal_to_send);
        }
    }
}

void host_descend(int signal) {
    signal_to_send = signal;
    round_start = signalled_count;
    if (session_count > 0) {
        tree_visit(note_session);
    }
    tree_visit(signal_if_due);
}

static void find_in_run(pid_t pid) {
    found |= belongs_to_run(pid);
}

// A process that forks and exits during the walk is still found, as a zombie.
bool host_run_has_processes(void) {
    found = false;
    tree_visit(find_in_run);
    return found;
}
