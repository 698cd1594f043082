// Hooks and exec probes start below the gate, so that the program's lease covers them and their children.
//
// The node runs a client: host-exec DIRECTORY hook|probe|terminal COMMAND...
// It passes its standard streams and the command to the gate's socket, and exits with the command's code. If the client is
// killed, so is the command's process group. So is what a probe leaves behind.
#include "host.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

enum { DESCRIPTORS = 4, EXIT_REFUSED = 126 };

static const char SOCKET_NAME[] = "handlers";

// A free place has neither. One with only a group is a hook that has exited.
static struct handler {
    int client; // 0 for none
    pid_t group;
    bool is_running, is_probe;
} handlers[MOST_HANDLERS];

union rights {
    struct cmsghdr header;
    char space[CMSG_SPACE(DESCRIPTORS * sizeof(int))];
};

int handlers_listen(void) {
    struct sockaddr_un address = unix_address(SOCKET_NAME);
    int listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (listener < 0 || bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, MOST_HANDLERS) != 0) {
        fail("cannot listen for hooks and probes: %m");
    }
    return listener;
}

void handlers_watch(struct pollfd *sources) {
    for (int i = 0; i < MOST_HANDLERS; i++) {
        sources[i] = (struct pollfd){.fd = handlers[i].client == 0 ? -1 : handlers[i].client, .events = POLLIN};
    }
}

static void drop_client(struct handler *handler) {
    close(handler->client);
    handler->client = 0;
}

// The leader too, because it may not have created its group yet.
static void kill_group(const struct handler *handler) {
    kill(-handler->group, SIGKILL);
    if (handler->is_running) {
        kill(handler->group, SIGKILL);
    }
}

// The number of a group that has ended may soon be another's.
static void forget_ended_groups(void) {
    for (int i = 0; i < MOST_HANDLERS; i++) {
        if (handlers[i].group != 0 && !handlers[i].is_running && kill(-handlers[i].group, 0) != 0) {
            handlers[i].group = 0;
        }
    }
}

static void start_handler(struct handler *handler) {
    char kind;
    union rights rights = {0};
    struct msghdr message = {.msg_iov = &(struct iovec){&kind, 1}, .msg_iovlen = 1, .msg_control = &rights, .msg_controllen = sizeof rights};
    int received[DESCRIPTORS];
    if (recvmsg(handler->client, &message, MSG_CMSG_CLOEXEC) != 1 || rights.header.cmsg_len != CMSG_LEN(sizeof received)) {
        drop_client(handler);
        return;
    }
    memcpy(received, CMSG_DATA(&rights.header), sizeof received);
    pid_t pid = start_child(received, received[3]);
    for (int i = 0; i < DESCRIPTORS; i++) {
        close(received[i]);
    }
    if (pid <= 0) {
        drop_client(handler);
        return;
    }
    *handler = (struct handler){handler->client, pid, true, kind == 'p'};
}

void handlers_serve(int listener, const struct pollfd *sources) {
    forget_ended_groups();
    for (int i = 0; i < MOST_HANDLERS; i++) {
        if (handlers[i].client == 0 || sources[i].revents == 0) {
            continue;
        }
        if (handlers[i].is_running) {
            kill_group(&handlers[i]);
            drop_client(&handlers[i]);
        } else {
            start_handler(&handlers[i]);
        }
    }
    int client = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
    for (int i = 0; client >= 0 && i < MOST_HANDLERS; i++) {
        if (handlers[i].client == 0 && handlers[i].group == 0) {
            handlers[i].client = client;
            return;
        }
    }
    close(client);
}

void handlers_note_exit(pid_t pid, int code) {
    for (struct handler *handler = handlers; handler < handlers + MOST_HANDLERS; handler++) {
        if (!handler->is_running || handler->group != pid) {
            continue;
        }
        handler->is_running = false;
        if (handler->is_probe) {
            kill_group(handler);
        }
        if (handler->client != 0) {
            send(handler->client, &(unsigned char){(unsigned char)code}, 1, MSG_NOSIGNAL);
            drop_client(handler);
        }
    }
    forget_ended_groups();
}

bool handlers_own(pid_t pid) {
    pid_t session = getsid(pid);
    for (int i = 0; i < MOST_HANDLERS; i++) {
        if (handlers[i].group != 0 && (handlers[i].group == session || handlers[i].group == pid)) {
            return true;
        }
    }
    return false;
}

static bool found_leftover;

static void kill_if_leftover(pid_t pid) {
    if (handlers_own(pid)) {
        found_leftover = true;
        tree_signal(pid, SIGKILL);
    }
}

bool handlers_kill(bool also_leftovers) {
    found_leftover = false;
    if (also_leftovers) {
        tree_visit(kill_if_leftover);
    }
    bool any_running = false;
    for (int i = 0; i < MOST_HANDLERS; i++) {
        if (handlers[i].is_running) {
            any_running = true;
            kill_group(&handlers[i]);
        }
    }
    return any_running || found_leftover;
}

// A file in memory with the command, in the format of host_start.c.
static int write_words(char **command) {
    int file = memfd_create("command", MFD_CLOEXEC);
    for (; file >= 0 && *command != NULL; command++) {
        size_t size = strlen(*command) + 1;
        if (write(file, "c", 1) != 1 || write(file, *command, size) != (ssize_t)size) {
            return -1;
        }
    }
    return file;
}

int host_exec_main(int argc, char **argv) {
    if (argc < 3) {
        fail("usage: highlander-gate host-exec DIRECTORY hook|probe|terminal COMMAND...");
    }
    if (chdir(argv[0]) != 0) {
        fail("cannot enter %s: %m", argv[0]);
    }
    // A child of the gate could not take over the caller's terminal.
    if (strcmp(argv[1], "terminal") == 0) {
        start_command(argv + 2);
    }
    const int descriptors[DESCRIPTORS] = {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, write_words(argv + 2)};
    union rights rights = {.header = {.cmsg_len = CMSG_LEN(sizeof descriptors), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS}};
    memcpy(CMSG_DATA(&rights.header), descriptors, sizeof descriptors);
    struct msghdr message = {.msg_iov = &(struct iovec){argv[1], 1}, .msg_iovlen = 1, .msg_control = &rights, .msg_controllen = sizeof rights};
    struct sockaddr_un address = unix_address(SOCKET_NAME);
    int gate = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    unsigned char code;
    if (connect(gate, (struct sockaddr *)&address, sizeof address) != 0 || sendmsg(gate, &message, MSG_NOSIGNAL) != 1
        || read(gate, &code, 1) != 1) {
        say("the command has no result: its program or the lease has ended, or the gate can start no further process");
        return EXIT_REFUSED;
    }
    return code;
}
