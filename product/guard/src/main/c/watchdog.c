// The first process of the agent's container: watchdog [--grant FILE --status FILE] -- AGENT...
//
// It blows the gate's fuse at the deadline, from outside the program's CPU quota, whatever the agent does. While a program runs it also restarts an
// agent that has died, which the kubelet would do only after a back-off.
//
// The fuse reaches only the process groups that the gate has seen. A gate without CPU misses new ones, and gets its turn to kill them only after
// the others have exited, which also uses up quota. So if renewals are overdue and the gate is silent, the fuse blows early enough for that.
#include "gate.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    TICK = 25,                      // less than the shortest time from a grant to its deadline
    RESTART_INTERVAL = 100,         // between two starts of the agent
    WATCHED_PERCENT = 45,           // of the lease, before the deadline; see tick() in run.c
    LEAD_PER_SILENT_TICK = 4 * TICK,
    SHORT_LEASE_LEAD = 200, // enough for some hundred processes to exit under a limit of 50m
};

static struct location grant_file, status_file;
static struct grant latest;
static bool blown;
static centis lease; // 0 if unknown

static pid_t agent; // 0 while none runs
static centis agent_started;
static int agent_code;
static bool terminating;

static void start_agent(char **command) {
    agent_started = now();
    agent = fork();
    if (agent == 0) {
        signals_restore();
        execute(command);
    }
    if (agent < 0) {
        agent = 0; // tried again later, if a program runs
        agent_code = EXIT_GATE_FAILED;
    }
}

static void handle_signals(int signals) {
    struct signalfd_siginfo received;
    while (read(signals, &received, sizeof received) == sizeof received) {
        terminating |= received.ssi_signo == SIGTERM || received.ssi_signo == SIGINT;
        if (received.ssi_signo != SIGCHLD && agent != 0) {
            kill(agent, (int)received.ssi_signo);
        }
    }
    int wait_status;
    for (pid_t ended; (ended = waitpid(-1, &wait_status, WNOHANG)) > 0;) {
        if (ended == agent) {
            agent = 0;
            agent_code = exit_code(wait_status);
        }
    }
}

// An order to stop may come with an earlier deadline than the one that the gate has.
static void follow_grant(void) {
    struct grant grant;
    if (grant_read(grant_file, &grant)
        && (strcmp(grant.gate, latest.gate) != 0 || grant.epoch != latest.epoch || grant.deadline > latest.deadline)) {
        latest = grant;
        blown = false;
    }
}

static bool program_may_run(void) {
    struct status status;
    int file = status_open_live(status_file, &status);
    if (file < 0) {
        return false;
    }
    close(file);
    return !blown && strcmp(status.id, latest.gate) == 0 && status.state <= STOPPING;
}

// The ticks without a report of the gate since renewals became overdue, when it began to report ten times a second. A pause of the whole machine
// counts as one.
static int count_silent_ticks(centis time) {
    static int count;
    static centis last_report, next_look;
    if (latest.deadline - time > lease * WATCHED_PERCENT / 100) {
        last_report = -1;
        return count = 0;
    }
    struct status status;
    int file = time >= next_look ? status_open_live(status_file, &status) : -1;
    if (file >= 0) {
        close(file);
        count += status.clock == last_report && status.state != WAITING;
        last_report = status.clock;
        next_look = time + TICK;
    }
    return count;
}

// How long before the deadline the fuse blows. The limit lets a program outlast half a lease without the API server, unless the lease is short.
static centis lead(centis time) {
    return earlier(count_silent_ticks(time) * LEAD_PER_SILENT_TICK, lease / 4 > SHORT_LEASE_LEAD ? lease / 4 : SHORT_LEASE_LEAD);
}

int watchdog_main(int argc, char **argv) {
    bool has_files = argc > 4 && strcmp(argv[0], "--grant") == 0 && strcmp(argv[2], "--status") == 0;
    int dashes = has_files ? 4 : 0;
    if (argc < dashes + 2 || strcmp(argv[dashes], "--") != 0) {
        fail("usage: highlander-gate watchdog [--grant FILE --status FILE] -- AGENT...");
    }
    grant_file = locate(has_files ? argv[1] : "/.highlander/agent/grant");
    status_file = locate(has_files ? argv[3] : "/.highlander/gate/status");
    const char *lease_millis = getenv("GUARD_LEASE_MILLIS");
    lease = lease_millis == NULL ? 0 : parse_number("GUARD_LEASE_MILLIS", lease_millis) / 10;
    watchdog_announce(grant_file);
    struct pollfd sources[] = {{.fd = signals_open(), .events = POLLIN}, {.fd = timer_open(), .events = POLLIN}};
    start_agent(argv + dashes + 1);
    for (;;) {
        handle_signals(sources[0].fd);
        centis time = now(); // before the file is read, so that a pause in between cannot hide a renewal
        follow_grant();
        bool armed = latest.gate[0] != '\0' && !blown;
        centis blow_at = armed ? latest.deadline - lead(time) : NEVER;
        if (time >= blow_at) {
            fuse_blow(status_file.directory, latest.gate); // fails if the gate is gone
            blown = true;
        }
        if (agent == 0 && !program_may_run()) {
            return agent_code;
        }
        if (agent == 0 && !terminating && time >= agent_started + RESTART_INTERVAL) {
            start_agent(argv + dashes + 1);
        }
        timer_set(sources[1].fd, earlier(time + TICK, blown ? NEVER : blow_at));
        if (poll(sources, 2, -1) < 0 && errno != EINTR) {
            fail("cannot wait for events: %m");
        }
    }
}
