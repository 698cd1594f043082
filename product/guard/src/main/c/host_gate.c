// The gate of a host program. It starts the command, and decides when the program is over:
//
//   a process          when its command has exited. After a stop the other processes have the rest of the grace period
//   an exclusive run   when its command has exited, and its other processes too
//   a concurrent run   when its command has exited, unless it is being stopped
//
// It then kills what is left, except for a run's daemons. While the program lives, it prints nothing and touches no disk.
#include "host.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    STOP_TICK = 10,       // for processes whose parent has exited, of which no signal tells
    LINGER_TICK = 25,     // for a process that becomes a daemon
    LEFTOVER_WAIT = 20,   // a logger at the end of a pipe needs a moment to exit
    LAST_SIGNAL_LEAD = 500,
    REQUEST_SIZE = 16,    // a letter, a number and a line end; GateControl.java writes them
};
enum { SIGNALS, TIMER, CONTROL, REAPER, FUSE, LISTENER, HANDLERS, SOURCES = HANDLERS + MOST_HANDLERS };

static const struct host_options *options;
static struct outcome *outcome;
static struct pollfd sources[SOURCES];

static pid_t command;
static bool command_ended, no_children, stopping, machine_shuts_down, has_leftovers;
static centis ended_at, kill_at = NEVER, last_signal_at = NEVER;

static void limit_grace(centis time, centis grace) {
    if (time + grace < kill_at) {
        kill_at = time + grace;
        last_signal_at = kill_at - earlier(grace / 5, LAST_SIGNAL_LEAD);
    }
}

static void begin_stop(centis grace) {
    stopping = true;
    outcome->flags |= OUTCOME_STOPPED;
    limit_grace(now(), grace);
}

static void kill_now(unsigned flags) {
    outcome->flags |= OUTCOME_STOPPED | flags;
    kill_at = 0;
}

static void reap(void) {
    int wait_status;
    pid_t ended;
    while ((ended = waitpid(-1, &wait_status, WNOHANG)) > 0) {
        if (ended == command && !command_ended) {
            command_ended = true;
            ended_at = now();
            outcome->code = exit_code(wait_status);
        } else {
            handlers_note_exit(ended, exit_code(wait_status));
        }
    }
    no_children = ended < 0 && errno == ECHILD;
}

static void read_signals(void) {
    // Bounded, so that a flood of signals cannot keep the gate from its deadline.
    struct signalfd_siginfo received;
    for (int i = 0; i < 64 && read(sources[SIGNALS].fd, &received, sizeof received) == sizeof received; i++) {
        machine_shuts_down |= received.ssi_signo == SIGTERM;
    }
    reap();
}

static void read_requests(void) {
    char request[REQUEST_SIZE + 1] = "";
    for (int i = 0; i < 64 && read(sources[CONTROL].fd, request, REQUEST_SIZE) == REQUEST_SIZE; i++) {
        if (request[0] == 's') {
            begin_stop(strtoll(request + 1, NULL, 10));
        } else {
            kill_now(request[0] == 'l' ? OUTCOME_LEASE_LOST : 0);
        }
    }
}

static void enforce_lease(void) {
    enum lease_state state = lease_check();
    if (state == LEASE_LOST) {
        kill_now(OUTCOME_LEASE_LOST);
    } else if (state == LEASE_ENDING && !(outcome->flags & OUTCOME_LEASE_LOST)) {
        outcome->flags |= OUTCOME_LEASE_LOST;
        begin_stop(options->grace);
    }
    // Once the deadline is near, it also ends a longer grace period, so the last stop signal must come before it.
    centis time = now();
    if (stopping && lease_deadline() - time <= options->lease / 10) {
        limit_grace(time, lease_deadline() - time);
    }
}

static void find_leftover(pid_t pid) {
    has_leftovers |= !handlers_own(pid);
}

// Whether the program goes on although its command has exited.
static bool lingers(centis time) {
    if (no_children) {
        return has_leftovers = false;
    }
    if (options->mode != MODE_PROCESS) {
        return (options->mode == MODE_EXCLUSIVE_RUN || stopping) && run_has_processes();
    }
    if (stopping) {
        return true;
    }
    // A shutdown has signalled every process itself.
    if (machine_shuts_down) {
        limit_grace(ended_at, options->grace);
        return true;
    }
    has_leftovers = false;
    if (outcome->code == 0) {
        tree_visit(find_leftover);
    }
    return has_leftovers && time < ended_at + LEFTOVER_WAIT;
}

static void report_remaining(void) {
    pid_t remaining[MOST_NAMED] = {0};
    run_list_topmost(remaining, MOST_NAMED);
    if (memcmp(remaining, outcome->remaining, sizeof remaining) != 0) {
        memcpy(outcome->remaining, remaining, sizeof remaining);
        if (write(sources[REAPER].fd, "", 1) < 0) {
            return; // the reaper has yet to read the last byte, or has died
        }
    }
}

static void wait_for_event(centis until, nfds_t count) {
    timer_set(sources[TIMER].fd, until);
    if (poll(sources, count, -1) < 0 && errno != EINTR) {
        fail("cannot wait for events: %m");
    }
}

static void supervise(void) {
    for (;;) {
        read_signals();
        read_requests();
        if (sources[REAPER].revents != 0) {
            kill_now(0);
        }
        // After the reaping, so that an exit by the fuse counts as the loss of the lease.
        enforce_lease();
        centis time = now();
        if (command_ended && !lingers(time)) {
            return;
        }
        if (time >= kill_at) {
            outcome->flags |= OUTCOME_KILLED;
            return;
        }
        if (stopping) {
            stop_advance(command_ended);
        }
        if (time >= last_signal_at) {
            stop_signal_rest();
            last_signal_at = NEVER;
        }
        if (command_ended && options->mode != MODE_PROCESS) {
            report_remaining();
        }
        handlers_serve(sources[LISTENER].fd, sources + HANDLERS);
        handlers_watch(sources + HANDLERS);

        centis tick = NEVER;
        if (stopping || command_ended) {
            tick = time + (stopping || has_leftovers ? STOP_TICK : LINGER_TICK);
        }
        wait_for_event(earlier(earlier(tick, lease_next_check()), earlier(kill_at, last_signal_at)), SOURCES);
    }
}

// A run's daemons stay, unless it has a lease and has to be killed.
static void kill_rest(void) {
    bool was_cut_short = outcome->flags & (OUTCOME_KILLED | OUTCOME_LEASE_LOST);
    bool everything = options->mode == MODE_PROCESS || (options->epoch_directory != NULL && was_cut_short);
    bool whole_run = options->mode == MODE_EXCLUSIVE_RUN || (outcome->flags & OUTCOME_STOPPED);
    for (int round = 0; !no_children; round++) {
        if (everything) {
            lease_blow_own_fuse();
            tree_kill();
        } else {
            bool any_handler = handlers_kill(whole_run);
            if (whole_run && run_has_processes()) {
                run_kill();
            } else if (!any_handler) {
                return;
            }
        }
        wait_for_event(now() + (round < 100 ? 1 : STOP_TICK), TIMER + 1);
        read_signals();
    }
}

// With --stdin, the input is a pipe to which the gate never writes.
static int open_input(void) {
    int input[2];
    if (!options->open_input) {
        return STDIN_FILENO;
    }
    if (pipe2(input, O_CLOEXEC) != 0 || fchmod(input[0], 0644) != 0) {
        fail("cannot open the program's input: %m");
    }
    return input[0];
}

int host_gate(const struct host_options *given, const struct gate_files *files, struct outcome *shared) {
    options = given;
    outcome = shared;
    prctl(PR_SET_NAME, "highlander-gate");
    setpgid(0, 0);
    tree_open();
    const int descriptors[HANDLERS] = {files->signals, timer_open(), files->control, files->reaper, lease_open_fuses(), files->listener};
    for (int i = 0; i < HANDLERS; i++) {
        sources[i] = (struct pollfd){.fd = descriptors[i], .events = POLLIN};
    }

    command = start_child((int[]){open_input(), files->output, files->output}, -1);
    if (command < 0) {
        fail("cannot start the program: %m");
    }
    if (command == 0) {
        lease_close_fuses();
        fail("the program is not started, because the lease of its server has run out");
    }
    close(files->output);
    stop_set_program(options, command);
    supervise();
    kill_rest();
    lease_close_fuses();

    if (has_leftovers) {
        outcome->flags |= OUTCOME_LEFTOVERS;
    }
    if (outcome->flags & OUTCOME_LEASE_LOST) {
        outcome->code = EXIT_LEASE_LOST;
    }
    outcome->is_final = true;
    // Nobody will write the exit code, so this tells the node to look.
    if (sources[REAPER].revents != 0) {
        create_file(AT_FDCWD, "reaper-died", "");
    }
    return 0;
}
