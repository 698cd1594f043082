// The fuse lets the kernel kill the program when the gate, which shares the program's CPU quota, does not get a turn.
//
// The gate opens a FIFO once for each process group, with O_ASYNC, F_SETOWN for that group and F_SETSIG for SIGKILL. A byte in the FIFO, or the
// closing of its last write end, then kills those groups. The kernel checks the permission of whoever called F_SETOWN, and root needs no CAP_KILL.
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { SPARE_DESCRIPTORS = 64, NAME_SIZE = ID_LENGTH + 8 };

// A descriptor is reused and never closed: before Linux 5.6, closing any end of a pipe signals the others.
static struct connection {
    int fd, shared_fd;
    pid_t target;
    uid_t user;
    bool in_use;
} connections[MOST_TARGETS];
static int connection_count, capacity;

static int fuse_directory, reader, writer = -1;
static const char *shared_name;
static char fuse_name[NAME_SIZE];
static struct rlimit original_limit;
// Root of a user namespace has no privilege in the kernel's check, so it connects each process as that process's user.
static bool connects_as_owner;
static bool all_killable;

static void name_fuse(char *name, const char *gate) {
    snprintf(name, NAME_SIZE, "fuse-%s", gate);
}

int fuse_open(int directory, const char *gate, int descriptors) {
    fuse_directory = directory;
    name_fuse(fuse_name, gate);
    reader = fifo_create(directory, fuse_name, 0622, O_RDONLY);

    if (getrlimit(RLIMIT_NOFILE, &original_limit) != 0) {
        fail("cannot read the limit on open files: %m");
    }
    rlim_t wanted = (rlim_t)descriptors + SPARE_DESCRIPTORS;
    struct rlimit limit = {original_limit.rlim_max < wanted ? original_limit.rlim_max : wanted, original_limit.rlim_max};
    capacity = (int)limit.rlim_cur - SPARE_DESCRIPTORS;
    if (capacity < 2) {
        fail("the limit on open files is %d, expected at least %d", (int)limit.rlim_cur, SPARE_DESCRIPTORS + 2);
    }
    // Linux releases the files of a dying process from the highest descriptor down. So the write end goes while the read ends are still connected.
    int low = openat(directory, fuse_name, O_WRONLY | O_CLOEXEC | O_NONBLOCK);
    if (low < 0 || setrlimit(RLIMIT_NOFILE, &limit) != 0 || (writer = fcntl(low, F_DUPFD_CLOEXEC, (int)limit.rlim_cur - 1)) < 0) {
        fail("cannot open the fuse: %m");
    }
    close(low);

    char map[128];
    connects_as_owner =
        geteuid() == 0 && read_file(AT_FDCWD, "/proc/self/uid_map", map, sizeof map) > 0 && strstr(map, "4294967295") == NULL;
    return reader;
}

void fuse_share(const char *name) {
    shared_name = name;
    capacity /= 2;
}

static struct connection *free_connection(void) {
    for (int i = 0; i < connection_count; i++) {
        // F_GETOWN_EX reports 0 once the target is gone.
        struct f_owner_ex owner;
        if (!connections[i].in_use && fcntl(connections[i].fd, F_GETOWN_EX, &owner) == 0
            && (owner.pid == 0 || (kill(connections[i].target, 0) != 0 && errno == ESRCH))) {
            return &connections[i];
        }
    }
    int fd = connection_count < capacity ? openat(fuse_directory, fuse_name, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
    if (fd < 0) {
        return NULL;
    }
    // Also for writing: while a FIFO has no write end, the closing of any read end signals the others.
    int shared_fd = shared_name == NULL ? -1 : openat(fuse_directory, shared_name, O_RDWR | O_CLOEXEC | O_NONBLOCK);
    connections[connection_count] = (struct connection){.fd = fd, .shared_fd = shared_fd};
    return &connections[connection_count++];
}

static bool arm(int fd, pid_t target) {
    return fcntl(fd, F_SETSIG, SIGKILL) == 0 && fcntl(fd, F_SETOWN, target) == 0 && fcntl(fd, F_SETFL, O_ASYNC | O_NONBLOCK) == 0;
}

static bool connect_as(pid_t target, uid_t user) {
    struct connection *connection = NULL;
    for (int i = 0; i < connection_count && connection == NULL; i++) {
        if (connections[i].target == target && connections[i].user == user) {
            connection = &connections[i];
        }
    }
    if (connection != NULL && connection->in_use) {
        return true;
    }
    // A known target is connected again, because its number may belong to a new process by now.
    if (connection == NULL && (connection = free_connection()) == NULL) {
        return false;
    }
    *connection = (struct connection){connection->fd, connection->shared_fd, target, user, true};
    bool switched = user != 0 && tree_become(user);
    bool connected = arm(connection->fd, target) && (shared_name == NULL || arm(connection->shared_fd, target));
    if (switched) {
        tree_become(0);
    }
    return connected;
}

void fuse_connect(pid_t target) {
    if (!connect_as(target, 0)) {
        fail("cannot connect the program to the fuse: %m");
    }
}

static void connect_process(pid_t pid) {
    pid_t group = getpgid(pid);
    if (group < 0) {
        return;
    }
    // A group in the session of the gate's caller may contain processes that are not the program's.
    bool whole_group = group > 1 && group != getpgrp() && (getpid() == 1 || getsid(pid) != getsid(0));
    // A process that has just ended, or one beyond the capacity, is left to the gate's own kill.
    connect_as(whole_group ? -group : pid, connects_as_owner ? tree_user(pid) : 0);
    if (getpid() != 1 && !tree_signal(pid, 0) && errno == EPERM) {
        all_killable = false;
    }
}

bool fuse_connect_all(void) {
    for (int i = 0; i < connection_count; i++) {
        connections[i].in_use = false;
    }
    all_killable = true;
    tree_visit(connect_process);
    return all_killable;
}

void fuse_disconnect_all(void) {
    for (int i = 0; i < connection_count; i++) {
        fcntl(connections[i].fd, F_SETFL, O_NONBLOCK);
        fcntl(connections[i].shared_fd, F_SETFL, O_NONBLOCK);
    }
}

void fuse_reset(void) {
    char bytes[64];
    while (read(reader, bytes, sizeof bytes) > 0) {
    }
}

bool fuse_blow(int directory, const char *gate) {
    char name[NAME_SIZE];
    name_fuse(name, gate);
    return fifo_send(directory, name, '!');
}

void fuse_remove(int directory, const char *gate) {
    char name[NAME_SIZE];
    name_fuse(name, gate);
    unlinkat(directory, name, 0);
}

void fuse_leave(void) {
    if (writer >= 0) {
        close(writer);
        setrlimit(RLIMIT_NOFILE, &original_limit);
    }
}
