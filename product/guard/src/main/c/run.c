// The gate: run --grant FILE --status FILE --warning TIME --grace TIME [OPTION]... -- COMMAND...
//
// 1. It starts the command once the agent has granted this very gate a deadline.
// 2. It passes every signal on, and leaves planned stops to whoever sends them.
// 3. It sends the stop signal WARNING before the deadline, and kills every process at the deadline. On the order "kill" it kills them at once.
// 4. It reports "done" only when no process is left. Only then is the lease released.
//
// While the program lives, the loop allocates nothing, prints nothing, and touches only /proc and the two directories, which are in memory.
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <string.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    LONGEST_TICK = 100,
    LOCAL_TICK = 25,   // outside a container, a process that cannot be killed must be noticed soon
    OVERDUE_TICK = 10, // for new process groups, once half of the lease has passed without a renewal
    LINGER_AFTER_SIGNAL = 100,
    KILL_TIMEOUT = 100,
    DELAY_FACTOR = 8,  // how much longer than the longest wait for CPU so far the next one may be
    PROBE_EXIT_TIMEOUT = 30,
    KUBELET_EXTRA_GRACE = 200, // the kubelet allows this much even after a hook has used up the grace period
};

enum { SIGNALS, TIMER, WAKE, FUSE, PARENT, SOURCES };

static struct options options;
static struct pollfd sources[SOURCES];
static struct status status;
static int status_file, notify_fifo;

static pid_t child; // 0 before the start
static bool child_ended, no_children;
static int code = 128 + SIGTERM;
static centis deadline = NEVER, kill_at = NEVER;
static const char *lease_lost; // why, as the end of a sentence
static bool finished;          // nothing is to run any more
static bool stop_signal_sent, pre_stop_seen, hook_failed;
static enum order dismissal = ORDER_RUN; // why the program is not started
static centis signalled_at = -1; // from outside the container
static centis longest_delay;     // from a timer to the gate's turn; decays
static bool is_init;
static int namespace_error;

static void report(void) {
    static struct status notified = {.state = DONE};
    status_write(status_file, &status);
    if (status.state != WAITING && notified.state == WAITING) {
        status_lock(status_file, LOCK_WAITING, F_UNLCK);
    }
    if (status.state != notified.state || status.flags != notified.flags) {
        notified = status;
        if (write(notify_fifo, "", 1) < 0) {
            return; // the FIFO is full, and the agent also polls
        }
    }
}

static void set_flag(enum flag flag, bool set) {
    status.flags = set ? status.flags | flag : status.flags & ~(unsigned)flag;
}

// Any signal can be an image's STOPSIGNAL. One that no SIGKILL has followed within the grace period was none.
static bool is_terminating(void) {
    return pre_stop_seen
           || (signalled_at >= 0 && (options.grace == 0 || now() - signalled_at <= options.grace + KUBELET_EXTRA_GRACE));
}

static void stop_program(void) {
    if (status.state != RUNNING) {
        return;
    }
    status.state = STOPPING;
    if (options.grace > 0) {
        kill_at = earlier(kill_at, now() + options.grace);
    }
    if (!child_ended && !(stop_signal_sent && options.program.container && is_terminating())) {
        tree_signal(child, options.stop_signal);
    }
}

static void lose_lease(bool not_renewed) {
    if (lease_lost == NULL) {
        lease_lost = not_renewed ? "its lease was not renewed" : "its lease goes to another";
        set_flag(FLAG_NOT_RENEWED, not_renewed);
    }
}

// From Linux 6.12, a short time slice gets the gate its turn sooner among busy processes. Others ignore or reject the request.
static void request_short_slice(void) {
    struct {
        uint32_t size, policy;
        uint64_t flags;
        int32_t nice;
        uint32_t priority;
        uint64_t runtime, deadline, period;
    } attributes = {.size = sizeof attributes, .policy = SCHED_OTHER, .nice = getpriority(PRIO_PROCESS, 0), .runtime = 100 * 1000};
    if (sched_getscheduler(0) == SCHED_OTHER) {
        syscall(SYS_sched_setattr, 0, &attributes, 0);
    }
}

static void start_program(const struct grant *grant) {
    fuse_reset();
    child = program_fork(&options.program, grant->epoch);
    if (child < 0 && options.program.pid_namespace) {
        namespace_error = errno;
        say("cannot give the program a PID namespace of its own (%m); starting it without");
        options.program.pid_namespace = false;
        child = program_fork(&options.program, grant->epoch);
    }
    if (child < 0) {
        fail("cannot start the program: %m");
    }
    deadline = grant->deadline;
    status.state = RUNNING;
    status.epoch = grant->epoch;
    status.started = now();
    fuse_connect(child);
    if (options.program.container) {
        fuse_connect(-child);
        hide_arguments(options.program.command);
    }
    request_short_slice();
    report();
    // The gate may have been paused since it looked at the clock. From here on the fuse covers that.
    if (now() < deadline) {
        program_release();
    }
}

static void await_grant(const struct grant *grant) {
    if (grant->order == ORDER_IDLE) {
        status.state = DONE; // its probes pass, and the kubelet's signal ends it
    } else if (grant->order > ORDER_KILL) {
        dismissal = grant->order;
        finished = true;
        code = dismissal == ORDER_SKIP ? 0 : dismissal == ORDER_REPLACE ? EXIT_POD_OUTDATED : EXIT_LEASE_LOST;
    } else if (grant->order != ORDER_RUN) {
        lose_lease(false);
        finished = true;
    } else if (now() < grant->deadline - 2 * options.warning) {
        start_program(grant);
    }
}

// A grant with the same epoch proves that the lease has been held without a break, even if the gate reads it after the old deadline.
static void follow_grant(void) {
    struct grant grant;
    if (!grant_read(options.grant, &grant) || strcmp(grant.gate, status.id) != 0) {
        return;
    }
    if (status.state == WAITING) {
        await_grant(&grant);
    } else if (child != 0) {
        if (grant.epoch == status.epoch && grant.deadline > deadline) {
            deadline = grant.deadline;
        }
        if (grant.order == ORDER_KILL) {
            lease_lost = "its lease had expired or gone to another holder; it was killed at once";
            kill_at = 0;
        } else if (grant.epoch != status.epoch || grant.order != ORDER_RUN) {
            lose_lease(false);
            stop_program();
        }
    }
}

// While the agent's container is down, a gate that has to wait for CPU must not count on a turn at the deadline.
static bool may_miss_deadline(centis time) {
    return options.program.container && time + DELAY_FACTOR * longest_delay >= deadline && !watchdog_is_alive(options.grant);
}

static void enforce_deadlines(centis time) {
    struct pollfd fuse = {.fd = sources[FUSE].fd, .events = POLLIN};
    if (time >= deadline || may_miss_deadline(time) || (poll(&fuse, 1, 0) > 0 && (fuse.revents & POLLIN))) {
        lose_lease(true);
        finished = true;
    } else if (time >= kill_at || (child_ended && (no_children || options.linger == 0))) {
        finished = true;
    } else if (time >= deadline - options.warning) {
        lose_lease(true);
        stop_program();
    }
}

static void reap(void) {
    for (;;) {
        siginfo_t ended = {.si_pid = 0};
        no_children = waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT) != 0 && errno == ECHILD;
        if (ended.si_pid == 0) {
            return;
        }
        bool is_program = ended.si_pid == child && !child_ended;
        if (is_program && options.program.container && !options.program.pid_namespace && ended.si_code == CLD_EXITED
            && ended.si_status != 0) {
            is_init = init_recognize(child);
        }
        int wait_status;
        if (waitpid(ended.si_pid, &wait_status, 0) > 0 && is_program) {
            child_ended = true;
            code = exit_code(wait_status);
            bool interrupted = signalled_at >= 0 || WIFSIGNALED(wait_status);
            if (options.linger > 0) {
                kill_at = earlier(kill_at, now() + (interrupted ? earlier(options.linger, LINGER_AFTER_SIGNAL) : options.linger));
            }
        }
    }
}

// Outside a container the agent reports the flag. A child writes the message, because stderr may block.
static void report_refused_signal(int number) {
    static bool reported;
    if (getpid() != 1) {
        set_flag(FLAG_UNKILLABLE, true);
    } else if (!reported && fork() == 0) {
        say("cannot pass signal %d on, because the program has become another user; it will be killed with its container. "
            "Run the container as that user instead", number);
        _exit(0);
    }
    reported = true;
}

static void handle_signal(const struct signalfd_siginfo *received) {
    int number = (int)received->ssi_signo;
    bool from_kernel = received->ssi_code > 0; // about the gate's own children, or from a terminal that also tells the program
    bool ends_by_convention = number == SIGTERM || number == SIGINT || number == SIGQUIT;
    if ((from_kernel && (child != 0 || !ends_by_convention)) || (pid_t)received->ssi_pid == getpid()) {
        return;
    }
    // A sender outside the PID namespace has no number in it.
    bool from_runtime = options.program.container && (received->ssi_pid == 0 || getpid() != 1) && number != SIGCONT;
    bool may_be_stop = ends_by_convention || from_runtime || (number == SIGHUP && !options.program.container);
    if (may_be_stop) {
        signalled_at = now();
        stop_signal_sent |= ends_by_convention;
    }
    if (child != 0 && !child_ended) {
        bool delivered = received->ssi_code == SI_QUEUE && received->ssi_int == SENT_TO_GROUP && getpgid(child) == options.program.group;
        if (!delivered && !tree_signal(child, number) && errno == EPERM) {
            report_refused_signal(number);
        }
    } else if (may_be_stop) {
        code = child == 0 ? 128 + number : code;
        finished = true;
    }
}

static void handle_request(char request) {
    if (request == WAKE_PRE_STOP) {
        pre_stop_seen = true;
        // Exiting now would kill the hook, and the kubelet would report that. Its signal follows.
        if (status.state == WAITING) {
            status.state = DONE;
        }
    } else if (request == WAKE_HOOK_FAILED && status.state == RUNNING) {
        // In a later state, it is the program's end that has failed the hook.
        hook_failed = true;
        set_flag(FLAG_HOOK_FAILED, true);
        stop_program();
    }
}

static void handle_events(void) {
    char request;
    for (int i = 0; i < 64 && read(sources[WAKE].fd, &request, 1) == 1; i++) {
        handle_request(request);
    }
    // Bounded, so that a flood of signals cannot keep the gate from its deadline.
    struct signalfd_siginfo received;
    for (int i = 0; i < 64 && read(sources[SIGNALS].fd, &received, sizeof received) == sizeof received; i++) {
        handle_signal(&received);
    }
    if (sources[PARENT].revents != 0) {
        finished = true;
    }
    reap();
}

// Whether a runtime ends all of the program's processes when the gate exits.
static bool ends_with_gate(void) {
    return options.program.container;
}

static centis tick(void) {
    centis usual = earlier(options.warning / 2 + 1, ends_with_gate() ? LONGEST_TICK : LOCAL_TICK);
    return deadline - now() < 5 * options.warning ? earlier(usual, OVERDUE_TICK) : usual;
}

static void wait_for_event(centis until) {
    timer_set(sources[TIMER].fd, until);
    sources[FUSE].events = child != 0 && !finished ? POLLIN : 0;
    if (poll(sources, SOURCES, -1) < 0 && errno != EINTR) {
        fail("cannot wait for events: %m");
    }
}

static void supervise(void) {
    centis tick_at = 0, wake_at = NEVER;
    for (;;) {
        handle_events();
        centis time = now(); // before the grant is read, so that a pause in between cannot hide a renewal
        if (child != 0 && time >= wake_at) {
            longest_delay = time - wake_at >= longest_delay ? time - wake_at : longest_delay - 1;
        }
        if (!finished) {
            follow_grant();
        }
        if (child != 0) {
            enforce_deadlines(time);
        }
        if (finished) {
            return;
        }
        if (time >= tick_at) {
            if (child != 0) {
                set_flag(FLAG_UNKILLABLE, !fuse_connect_all());
            }
            tick_at = time + tick();
        }
        set_flag(FLAG_TERMINATING, is_terminating());
        set_flag(FLAG_LINGERING, child_ended);
        report();
        centis warning_at = lease_lost == NULL ? deadline - options.warning : deadline;
        wake_at = earlier(earlier(tick_at, kill_at), warning_at);
        wait_for_event(wake_at);
    }
}

static bool any_process_left(void) {
    reap();
    // Processes of `kubectl exec` are in the namespace, but are not descendants.
    return getpid() == 1 ? kill(-1, 0) == 0 || errno != ESRCH : !no_children;
}

// Returns whether all are gone. In a container the gate may give up, because its exit ends the container.
static bool kill_program(void) {
    centis give_up_at = ends_with_gate() ? now() + KILL_TIMEOUT : NEVER;
    set_flag(FLAG_LINGERING, false);
    set_flag(FLAG_LEFTOVERS, child_ended && any_process_left());
    status.state = STOPPING;
    sources[PARENT].fd = -1;
    for (int round = 0; any_process_left(); round++) {
        if (now() >= give_up_at) {
            return false;
        }
        // Exiting processes use up the CPU quota, so the steps that reach most of them at once come first.
        tree_kill_namespace();
        fuse_blow(options.status.directory, status.id);
        set_flag(FLAG_UNKILLABLE, !fuse_connect_all());
        fuse_blow(options.status.directory, status.id);
        tree_kill();
        fuse_reset();
        report();
        wait_for_event(now() + (round < 100 ? 1 : OVERDUE_TICK));
        handle_events();
    }
    set_flag(FLAG_UNKILLABLE, false);
    return true;
}

// The gate's exit would kill a startup probe that waits for the program, and the kubelet would report that as a failure.
static void dismiss_probes(void) {
    centis give_up_at = now() + PROBE_EXIT_TIMEOUT;
    while (status_is_locked(status_file, LOCK_PROBE) && now() < give_up_at) {
        sleep_for(1);
    }
}

static int finish(void) {
    bool terminating = is_terminating(), ended_by_itself = child_ended && lease_lost == NULL && !terminating;
    set_flag(FLAG_TERMINATING, terminating);
    set_flag(FLAG_FAILED, hook_failed || (ended_by_itself && code != 0));
    if (child == 0 || kill_program()) {
        status.state = ended_by_itself && code == 0 && !hook_failed ? COMPLETED : DONE;
    }
    report();
    fuse_remove(options.status.directory, status.id);
    if (child == 0) {
        dismiss_probes();
    }
    if (dismissal == ORDER_SKIP) {
        say("the program is not started, because another pod has completed this work");
    } else if (dismissal == ORDER_RESTART) {
        say("this standby takes over; its container restarts first, to read its Secrets and ConfigMaps again");
    } else if (dismissal == ORDER_REPLACE) {
        static const char message[] = "another pod has held the lease since this pod's init containers ran, so it must be replaced; delete it";
        say("%s", message);
        write_file("/dev/termination-log", message);
    } else if (status.flags & FLAG_HOOK_FAILED) {
        say("the program was stopped because its postStart hook failed");
        write_file("/dev/termination-log", "PostStartHook failed: the guard has stopped the program\n");
    } else if (is_init && ended_by_itself) {
        init_report(options.status.directory, namespace_error);
    }
    if (lease_lost != NULL) {
        say("the program was stopped because %s", lease_lost);
        return EXIT_LEASE_LOST;
    }
    if (hook_failed && code == 0) {
        return 128 + SIGTERM; // a program that handles its stop signal has not done its work
    }
    return child != 0 && !child_ended ? 128 + SIGKILL : code;
}

// A new id at each start, so that no grant survives a restart or a reboot.
static void choose_id(void) {
    unsigned char random[ID_LENGTH];
    if (getrandom(random, sizeof random, 0) != sizeof random) {
        fail("cannot get random bytes: %m");
    }
    for (int i = 0; i < ID_LENGTH; i++) {
        status.id[i] = i == 8 || i == 13 || i == 18 || i == 23 ? '-' : "0123456789abcdef"[random[i] % 16];
    }
}

// A gate that was killed could not remove its fuse.
static void remove_previous_fuse(void) {
    char id[ID_LENGTH + 1];
    if (read_file(options.status.directory, options.status.name, id, sizeof id) == ID_LENGTH) {
        fuse_remove(options.status.directory, id);
    }
}

int run_main(int argc, char **argv) {
    sources[SIGNALS].fd = signals_open();
    options = options_parse(argc, argv);
    sources[PARENT].fd = options.parent;
    tree_open();
    choose_id();
    remove_previous_fuse();
    sources[TIMER].fd = timer_open();
    sources[WAKE].fd = fifo_create(options.status.directory, WAKE_FIFO, 0666, O_RDWR);
    for (int i = 0; i < SOURCES; i++) {
        sources[i].events = POLLIN;
    }
    notify_fifo = fifo_create(options.status.directory, NOTIFY_FIFO, 0666, O_RDWR);
    status_file = status_create(options.status, &status);
    sources[FUSE].fd = fuse_open(options.status.directory, status.id, MOST_TARGETS);
    report();
    supervise();
    return finish();
}
