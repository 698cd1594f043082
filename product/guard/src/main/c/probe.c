// Runs a container's probes and hooks only where the program runs: probe STATUS_FILE KIND [DELAY TIMEOUT [ACTION...]]
//
//   startup      waits until the program has run for DELAY seconds; then as ACTION
//   liveness     succeeds until the program has run for DELAY seconds; then as ACTION. Fails when the agent hands over
//   readiness    the same, but it fails if the agent is needed and away, or says that the pod is unready. Records its first success for the agent
//   started      a startup probe in the place of a readiness probe: as readiness until its first success
//   post-start   returns at once; runs ACTION when the program starts, and stops the program if that fails
//   pre-stop     tells the gate that the container is being stopped; runs ACTION if the program runs
//
// ACTION is `exec COMMAND...`, `sleep SECONDS`, or a network request, which the agent makes (ProbeServer.java). TIMEOUT is in seconds; 0 for none.
#include "probe.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define READY_FILE "ready"

enum {
    POLL = 2,
    AGENT_TIMEOUT_OF_HOOK = 1000,
    UNREADY_WAIT = 3000,  // GatedProbes.java adds it to the kubelet's timeout
    QUICK_PROBING = 6000, // for how long after the program's start its readiness is also probed in the background
    SHORTEST_PAUSE = 10,
    LONGEST_PAUSE = 100,
};

// The probe runs right after the container's start, perhaps before the gate has written its status.
static int await_gate(const struct probe *probe, struct status *status) {
    int file;
    while ((file = status_open_live(probe->status, status)) < 0) {
        sleep_for(POLL);
    }
    return file;
}

static bool is_running(const struct status *status) {
    return status->state == RUNNING || status->state == STOPPING;
}

// Returns false if the gate has given up without starting the program.
static bool await_program(int file, struct status *status) {
    status_lock(file, LOCK_WAITING, F_RDLCK);
    while (!status_read(file, status)) {
        sleep_for(POLL);
    }
    return is_running(status);
}

static int connect_to_agent(const struct probe *probe) {
    struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "../agent/probes"};
    centis give_up_at = now() + (probe->timeout > 0 ? probe->timeout : AGENT_TIMEOUT_OF_HOOK);
    int agent = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (agent < 0 || fchdir(probe->status.directory) != 0) {
        fail("cannot create a socket: %m");
    }
    while (connect(agent, (const struct sockaddr *)&address, sizeof address) != 0) {
        if (now() >= give_up_at) {
            return -1;
        }
        sleep_for(5 * POLL);
    }
    return fcntl(agent, F_SETFL, 0) == 0 ? agent : -1;
}

static bool send_word(int agent, const char *word) {
    return send(agent, word, strlen(word) + 1, MSG_NOSIGNAL) == (ssize_t)strlen(word) + 1;
}

// The request is words that each end with a NUL: probe or hook, the timeout in milliseconds, the pod's IP, the action.
// The response is 0 or 1, followed by a message.
static int ask_agent(const struct probe *probe) {
    char timeout[24], response[1024];
    snprintf(timeout, sizeof timeout, "%" PRId64, probe->timeout * 10);
    const char *pod = getenv("HIGHLANDER_POD_IP");
    struct pollfd agent = {.fd = connect_to_agent(probe), .events = POLLIN};
    bool sent = agent.fd >= 0 && send_word(agent.fd, probe->kind >= POST_START ? "hook" : "probe")
                && send_word(agent.fd, timeout) && send_word(agent.fd, pod == NULL ? "" : pod);
    for (char **word = probe->action; sent && *word != NULL; word++) {
        sent = send_word(agent.fd, *word);
    }
    ssize_t length = 0;
    int wait_millis = probe->timeout > 0 ? (int)earlier(probe->timeout * 10 + 1000, INT32_MAX) : -1;
    if (sent && shutdown(agent.fd, SHUT_WR) == 0 && poll(&agent, 1, wait_millis) == 1) {
        length = read(agent.fd, response, sizeof response);
    }
    if (length <= 0) {
        printf("the guard's agent, which makes this request, does not respond");
        return probe->kind == LIVENESS ? 0 : 1; // a restart of the agent must not restart the program
    }
    printf("%.*s", (int)length - 1, response + 1);
    return response[0] == '0' ? 0 : 1;
}

static int run_command(const struct probe *probe, char **command) {
    int signals = signals_open();
    pid_t pid = fork();
    if (pid == 0) {
        signals_restore();
        setpgid(0, 0);
        execute(command);
    }
    if (pid < 0) {
        fail("cannot start %s: %m", command[0]);
    }
    hide_arguments(command);
    struct pollfd sources[] = {{.fd = signals, .events = POLLIN}, {.fd = timer_open(), .events = POLLIN}};
    if (probe->timeout > 0) {
        timer_set(sources[1].fd, now() + probe->timeout);
    }
    int wait_status;
    while (waitpid(pid, &wait_status, WNOHANG) != pid) {
        char discarded[128];
        if ((poll(sources, 2, -1) > 0 && sources[1].revents != 0) || (read(signals, discarded, sizeof discarded) < 0 && errno != EAGAIN)) {
            kill(-pid, SIGKILL);
            printf("the command timed out after %" PRId64 " s", probe->timeout / 100);
            return 1;
        }
    }
    return exit_code(wait_status);
}

static int perform(const struct probe *probe, const struct status *status) {
    char **action = probe->action;
    if (action[0] == NULL) {
        return 0;
    }
    if (action[1] == NULL) {
        fail("probe: the action %s needs an argument", action[0]);
    }
    if (strcmp(action[0], "sleep") == 0) {
        sleep_for(parse_number("sleep", action[1]) * 100);
        return 0;
    }
    if (strcmp(action[0], "exec") != 0) {
        return ask_agent(probe);
    }
    char epoch[24];
    snprintf(epoch, sizeof epoch, "%" PRId64, status->epoch);
    setenv("HIGHLANDER_EPOCH", epoch, 1);
    if (probe->kind != LIVENESS && probe->kind != PRE_STOP) {
        return run_command(probe, action + 1);
    }
    execute(action + 1); // the kubelet enforces the timeout
}

// Reads one of the files that the agent writes. Returns its length; -1 if there is none.
static ssize_t read_agent_file(const struct probe *probe, const char *name, char *text, size_t size) {
    char path[32];
    snprintf(path, sizeof path, "../agent/%s", name);
    return read_file(probe->status.directory, path, text, size);
}

// Whether the agent has reached the API server, or has given up waiting for that.
static bool has_agent_started(const struct probe *probe) {
    char text[2];
    return read_agent_file(probe, "started", text, sizeof text) >= 0;
}

// Prints the warning that the agent leaves at its start, once for each container. The probe then fails, which makes that an event.
static bool report_agent_warning(const struct probe *probe, int file) {
    while (!has_agent_started(probe) && status_is_locked(file, LOCK_WAITING)) {
        sleep_for(5 * POLL);
    }
    char warning[512];
    int marker = status_is_locked(file, LOCK_WAITING) && read_agent_file(probe, "warning", warning, sizeof warning) > 0
                     ? openat(probe->status.directory, "warned", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644)
                     : -1;
    if (marker >= 0) {
        close(marker);
        printf("%s", warning);
    }
    return marker >= 0;
}

static int startup(const struct probe *probe) {
    struct status status;
    int file = await_gate(probe, &status);
    status_lock(file, LOCK_PROBE, F_RDLCK);
    if (report_agent_warning(probe, file)) {
        return 1;
    }
    if (!await_program(file, &status)) {
        return 0;
    }
    while (!status_read(file, &status) || !is_running(&status) || now() < status.started + probe->delay
           || status_is_locked(file, LOCK_POST_START)) {
        if (!status_is_locked(file, LOCK_ALIVE)) {
            printf("the program has not started yet; the pod waits for its lease");
            return 1;
        }
        sleep_for(5 * POLL);
    }
    return perform(probe, &status);
}

static bool is_due(const struct probe *probe, const struct status *status) {
    return is_running(status) && now() >= status->started + probe->delay;
}

static int liveness(const struct probe *probe) {
    struct status status;
    int file = status_open_live(probe->status, &status);
    char gate[ID_LENGTH + 1];
    if (file >= 0 && read_agent_file(probe, "hand-over", gate, sizeof gate) > 0 && strcmp(gate, status.id) == 0) {
        printf("the program hands over to another pod; this container is restarted as a standby");
        return 1;
    }
    return file < 0 || !is_due(probe, &status) || status_is_locked(file, LOCK_POST_START) ? 0 : perform(probe, &status);
}

static bool has_been_ready(const struct probe *probe, const struct status *status) {
    char gate[ID_LENGTH + 1];
    return read_file(probe->status.directory, READY_FILE, gate, sizeof gate) > 0 && strcmp(gate, status->id) == 0;
}

static int check_readiness(const struct probe *probe, const struct status *status) {
    bool known = has_been_ready(probe, status);
    int code = known && probe->kind == STARTED ? 0 : perform(probe, status);
    if (code == 0 && !known) {
        int file = openat(probe->status.directory, READY_FILE, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644);
        if (file < 0 || fchmod(file, 0644) != 0 || write(file, status->id, ID_LENGTH) != ID_LENGTH || close(file) != 0) {
            fail("cannot record that the program is ready: %m");
        }
        fifo_send(probe->status.directory, NOTIFY_FIFO, 0);
    }
    return code;
}

// Returns true in a child, which the kubelet does not wait for.
static bool detach(void) {
    pid_t pid = fork();
    if (pid < 0) {
        fail("cannot start a background process: %m");
    }
    if (pid == 0) {
        int null = open("/dev/null", O_RDWR | O_CLOEXEC);
        for (int fd = 0; fd <= STDERR_FILENO; fd++) {
            dup2(null, fd);
        }
    }
    return pid == 0;
}

// The holder gets traffic after the first success, which must not have to wait for the kubelet's next period.
static _Noreturn void await_readiness(const struct probe *probe, int file) {
    struct status status;
    if (await_program(file, &status)) {
        centis due = status.started + probe->delay;
        sleep_for(due > now() ? due - now() : 0);
        while (now() < due + QUICK_PROBING && status_is_locked(file, LOCK_ALIVE) && !has_been_ready(probe, &status)) {
            // In a process of its own, which takes the attempt's descriptors and signal mask with it.
            pid_t attempt = fork();
            if (attempt == 0) {
                _exit(check_readiness(probe, &status));
            }
            waitpid(attempt, NULL, 0);
            sleep_for(earlier(SHORTEST_PAUSE + (now() - due) / 8, LONGEST_PAUSE));
        }
    }
    _exit(0);
}

// A probe such as `pgrep -f` must not find its own words in a process that waits.
static char **take_arguments(char **words) {
    int count = count_words(words);
    char **copy = calloc((size_t)count + 1, sizeof *copy);
    int copied = 0;
    while (copy != NULL && copied < count && (copy[copied] = strdup(words[copied])) != NULL) {
        copied++;
    }
    if (copy == NULL || copied < count) {
        fail("out of memory");
    }
    hide_arguments(words);
    return copy;
}

static int readiness(const struct probe *given) {
    static struct probe own;
    own = *given;
    own.action = take_arguments(given->action);
    const struct probe *probe = &own;
    struct status status;
    int file = await_gate(probe, &status);
    if (probe->action[0] != NULL && !has_been_ready(probe, &status) && !status_is_locked(file, LOCK_READINESS)
        && (status.state == WAITING || now() < status.started + probe->delay + QUICK_PROBING)) {
        status_lock(file, LOCK_READINESS, F_RDLCK);
        if (detach()) {
            await_readiness(probe, file);
        }
    }
    // It waits, so that the pod is ready at the moment that the agent allows it.
    char reason[512];
    for (centis give_up_at = now() + UNREADY_WAIT;; sleep_for(5 * POLL)) {
        bool started = has_agent_started(probe); // first, because an agent that starts writes the other file before
        if (started && read_agent_file(probe, "unready", reason, sizeof reason) <= 0) {
            break;
        }
        if (now() >= give_up_at) {
            printf("%s", started ? reason : "the guard's agent has not started yet");
            return 1;
        }
    }
    return status_read(file, &status) && is_due(probe, &status) ? check_readiness(probe, &status) : 0;
}

// The kubelet does nothing else for the pod while this hook runs, so it cannot wait for the lease in the foreground.
static int post_start(const struct probe *probe) {
    struct status status;
    int file = await_gate(probe, &status);
    status_lock(file, LOCK_POST_START, F_RDLCK);
    if (detach() && await_program(file, &status) && perform(probe, &status) != 0) {
        fifo_send(probe->status.directory, WAKE_FIFO, WAKE_HOOK_FAILED);
        // The lock keeps the startup probe from passing while the program is being stopped.
        struct status later;
        while (status_is_locked(file, LOCK_ALIVE) && (!status_read(file, &later) || strcmp(later.id, status.id) == 0)) {
            sleep_for(5 * POLL);
        }
    }
    return 0;
}

static int pre_stop(const struct probe *probe) {
    struct status status;
    int file = await_gate(probe, &status);
    if (!fifo_send(probe->status.directory, WAKE_FIFO, WAKE_PRE_STOP)) {
        say("cannot tell the gate that its container is being stopped: %m");
        return is_running(&status) ? perform(probe, &status) : 1;
    }
    // A gate that waits either gives up now, or has just started the program.
    return await_program(file, &status) ? perform(probe, &status) : 0;
}

int probe_run(const struct probe *probe) {
    switch (probe->kind) {
    case STARTUP:
        return startup(probe);
    case LIVENESS:
        return liveness(probe);
    case READINESS:
    case STARTED:
        return readiness(probe);
    case POST_START:
        return post_start(probe);
    case PRE_STOP:
        return pre_stop(probe);
    }
    return EXIT_GATE_FAILED;
}

int probe_main(int argc, char **argv) {
    static const char *const kinds[] = {"startup", "liveness", "readiness", "started", "post-start", "pre-stop"};
    for (int kind = STARTUP; (argc == 2 || argc >= 4) && kind <= PRE_STOP; kind++) {
        if (strcmp(argv[1], kinds[kind]) == 0) {
            return probe_run(&(struct probe){
                .status = locate(argv[0]),
                .kind = (enum probe_kind)kind,
                .delay = argc == 2 ? 0 : parse_number("DELAY", argv[2]) * 100,
                .timeout = argc == 2 ? 0 : parse_number("TIMEOUT", argv[3]) * 100,
                .action = argv + (argc == 2 ? 2 : 4),
            });
        }
    }
    fail("usage: highlander-gate probe STATUS_FILE startup|liveness|readiness|started|post-start|pre-stop [DELAY TIMEOUT [ACTION...]]");
}
