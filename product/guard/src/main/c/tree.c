// Finds and signals the processes of the program.
//
// It reads no /proc/PID/stat or cmdline: those wait for a process that hangs in execve or in a page fault.
#include "gate.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { MOST_DESCENDANTS = 32768 };

static int proc = -1;
// The process that has called tree_open; its forked children have no tree.
static pid_t root;
// A queue for the breadth-first walk. Repeated kills also reach what does not fit.
static pid_t descendants[MOST_DESCENDANTS];
static int descendant_count;
static pid_t listed_process;
static void (*visitor)(pid_t pid);

void tree_open(void) {
    proc = open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (proc < 0) {
        fail("cannot open /proc, where the gate finds the program's processes: %m");
    }
    if (getpid() != 1) {
        char path[64];
        snprintf(path, sizeof path, "%d/task/%d/children", getpid(), getpid());
        if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0 || faccessat(proc, path, R_OK, 0) != 0) {
            fail("the gate cannot follow the program's processes (%m); it needs /proc/%s, from CONFIG_PROC_CHILDREN", path);
        }
    }
    root = getpid();
}

// Calls a function for each entry of a directory in /proc whose name is a number.
static void list_numbers(const char *path, void (*each)(pid_t number)) {
    int directory = openat(proc, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0) {
        return;
    }
    _Alignas(struct dirent64) char entries[4096];
    long length;
    while ((length = syscall(SYS_getdents64, directory, entries, sizeof entries)) > 0) {
        for (long at = 0; at < length;) {
            unsigned short size;
            memcpy(&size, entries + at + offsetof(struct dirent64, d_reclen), sizeof size);
            pid_t number = atoi(entries + at + offsetof(struct dirent64, d_name));
            if (number > 0) {
                each(number);
            }
            at += size;
        }
    }
    close(directory);
}

static void enqueue_children(pid_t thread) {
    char text[4096];
    snprintf(text, sizeof text, "%d/task/%d/children", listed_process, thread);
    int file = openat(proc, text, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return;
    }
    pid_t child = 0;
    ssize_t length;
    while ((length = read(file, text, sizeof text)) > 0) {
        for (ssize_t i = 0; i < length; i++) {
            if (text[i] != ' ') {
                child = child * 10 + (text[i] - '0');
                continue;
            }
            if (child > 0 && descendant_count < MOST_DESCENDANTS) {
                descendants[descendant_count++] = child;
            }
            child = 0;
        }
    }
    close(file);
}

static void visit_unless_self(pid_t pid) {
    if (pid != root) {
        visitor(pid);
    }
}

void tree_visit(void (*visit)(pid_t pid)) {
    visitor = visit;
    if (root == 1) {
        list_numbers(".", visit_unless_self);
        return;
    }
    descendants[0] = root;
    descendant_count = 1;
    for (int i = 0; i < descendant_count; i++) {
        char threads[32];
        listed_process = descendants[i];
        snprintf(threads, sizeof threads, "%d/task", listed_process);
        list_numbers(threads, enqueue_children);
        visit_unless_self(listed_process);
    }
}

static void ignore(pid_t pid) {
    (void)pid;
}

void tree_visit_listed(void (*visit)(pid_t pid)) {
    tree_visit(ignore);
    for (int i = 1; i < descendant_count; i++) {
        visit(descendants[i]);
    }
}

// What follows a label in /proc/PID/status; NULL if the process is gone. The next call overwrites it.
static const char *status_field(pid_t pid, const char *label) {
    static char text[512];
    char path[32];
    snprintf(path, sizeof path, "%d/status", pid);
    const char *line = read_file(proc, path, text, sizeof text) > 0 ? strstr(text, label) : NULL;
    return line == NULL ? NULL : line + strlen(label);
}

bool tree_is_stopped(pid_t pid) {
    const char *state = status_field(pid, "\nState:\t");
    return state != NULL && state[0] == 'T';
}

// The first number after a label in /proc/PID/status.
static int64_t status_number(pid_t pid, const char *label, int64_t if_gone) {
    const char *field = status_field(pid, label);
    return field == NULL ? if_gone : strtoll(field, NULL, 10);
}

pid_t tree_parent(pid_t pid) {
    return (pid_t)status_number(pid, "\nPPid:", 0);
}

uid_t tree_user(pid_t pid) {
    return (uid_t)status_number(pid, "\nUid:", -1);
}

bool tree_name(pid_t pid, char *name, size_t size) {
    char path[32];
    snprintf(path, sizeof path, "%d/comm", pid);
    if (read_file(proc, path, name, size) <= 0) {
        return false;
    }
    name[strcspn(name, "\n")] = '\0';
    return true;
}

bool tree_program(pid_t pid, char *name, size_t size) {
    char path[32], target[512];
    snprintf(path, sizeof path, "%d/exe", pid);
    ssize_t length = readlinkat(proc, path, target, sizeof target - 1);
    if (length <= 0) {
        return tree_name(pid, name, size);
    }
    target[length] = '\0';
    const char *slash = strrchr(target, '/');
    const char *file = slash == NULL ? target : slash + 1;
    snprintf(name, size, "%.*s", (int)strcspn(file, " "), file); // without " (deleted)"
    return true;
}

bool tree_become(uid_t user) {
    bool changed = user != (uid_t)-1 && seteuid(user) == 0;
    // The change has cleared this, and without it nobody can open /proc/1/fd/1.
    if (changed && user == 0) {
        prctl(PR_SET_DUMPABLE, 1);
    }
    return changed;
}

bool tree_signal(pid_t pid, int signal) {
    if (kill(pid, signal) == 0) {
        return true;
    }
    int error = errno;
    if (error == EPERM && getuid() == 0 && tree_become(tree_user(pid))) {
        error = kill(pid, signal) == 0 ? 0 : errno;
        tree_become(0);
    }
    errno = error;
    return error == 0;
}

static void kill_process(pid_t pid) {
    tree_signal(pid, SIGKILL);
}

void tree_kill_namespace(void) {
    if (root == 1 && getpid() == 1) {
        kill(-1, SIGKILL);
    }
}

void tree_kill(void) {
    if (root != getpid()) {
        return;
    }
    tree_kill_namespace();
    tree_visit(kill_process);
}
