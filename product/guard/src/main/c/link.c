// The watchdog's child where one process runs all agents of a server: link SOCKET STATUS-FILE
//
// The pod's agent lives for as long as this connection does; AgentSession.java is the other side. The link sends its environment, which names
// the pod, and passes SIGTERM on. It gets the agent's log, and at the end a zero byte and the exit code. If the process dies, it reconnects.
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

enum { RETRY_INTERVAL = 10, CONNECT_TIMEOUT = 500, DISCONNECTED = -1 };

static bool terminating;

static int connect_to(const char *path) {
    struct sockaddr_un address = unix_address(path);
    int connection = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    centis give_up_at = now() + CONNECT_TIMEOUT;
    while (connect(connection, (struct sockaddr *)&address, sizeof address) != 0) {
        if (now() >= give_up_at) {
            fail("cannot reach the server's agent process at %s: %m", path);
        }
        sleep_for(RETRY_INTERVAL);
    }
    struct ucred peer;
    socklen_t size = sizeof peer;
    if (getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 || peer.uid != geteuid()) {
        fail("%s belongs to another user", path);
    }
    return connection;
}

// With its zero byte. All signals are blocked, so only a closed connection cuts a write short.
static bool send_text(int connection, const char *text) {
    size_t size = strlen(text) + 1;
    return send(connection, text, size, MSG_NOSIGNAL) == (ssize_t)size;
}

static bool register_pod(int connection) {
    for (char **variable = environ; *variable != NULL; variable++) {
        if (!send_text(connection, *variable)) {
            return false;
        }
    }
    return send_text(connection, "");
}

// Returns the agent's exit code, or DISCONNECTED.
static int relay(int connection, int signals) {
    struct pollfd sources[] = {{.fd = signals, .events = POLLIN}, {.fd = connection, .events = POLLIN}};
    bool forwarded = false;
    for (;;) {
        struct signalfd_siginfo received;
        while (read(signals, &received, sizeof received) == sizeof received) {
            terminating |= received.ssi_signo == SIGTERM || received.ssi_signo == SIGINT;
        }
        if (terminating && !forwarded) {
            forwarded = send_text(connection, "");
        }
        if (poll(sources, 2, -1) <= 0 || sources[1].revents == 0) {
            continue;
        }
        char text[4096];
        ssize_t length = read(connection, text, sizeof text - 1);
        if (length <= 0) {
            return DISCONNECTED;
        }
        size_t logged = strnlen(text, (size_t)length);
        if (write(STDERR_FILENO, text, logged) < 0 && errno != EPIPE) {
            fail("cannot write the agent's log: %m");
        }
        if (logged < (size_t)length) {
            bool has_code = logged + 1 < (size_t)length || read(connection, text + length, 1) == 1;
            return has_code ? (unsigned char)text[logged + 1] : DISCONNECTED;
        }
    }
}

int link_main(int argc, char **argv) {
    if (argc != 2) {
        fail("usage: highlander-gate link SOCKET STATUS-FILE");
    }
    int signals = signals_open();
    prctl(PR_SET_NAME, "agent-link");
    prctl(PR_SET_PDEATHSIG, SIGKILL); // no agent without its watchdog
    // The agent starts before the gate, and would otherwise look for this FIFO again only after a second.
    close(fifo_create(locate(argv[1]).directory, NOTIFY_FIFO, 0666, O_RDWR));
    for (;;) {
        int connection = connect_to(argv[0]);
        int code = register_pod(connection) ? relay(connection, signals) : DISCONNECTED;
        if (code != DISCONNECTED) {
            return code;
        }
        close(connection);
        say("the server's agent process has ended; reconnecting");
        sleep_for(RETRY_INTERVAL);
    }
}
