// Starts the program with what the gate was started with: environment, descriptors, signal dispositions and limits.
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static int release_pipe[2];

static _Noreturn void become_program(const struct program *program, int64_t epoch) {
    close(release_pipe[1]);
    if (program->container && tcgetpgrp(STDIN_FILENO) == getpgrp()) {
        // A new session would lose the container's terminal.
        setpgid(0, 0);
        tcsetpgrp(STDIN_FILENO, getpid());
    } else if (program->container) {
        setsid();
    } else if (program->group != 0 && setpgid(0, program->group) != 0) {
        fail("cannot join the caller's process group %d: %m", program->group);
    }
    // Where /proc has masked paths the kernel refuses a new one, and the program keeps the container's.
    if (program->pid_namespace && mount(NULL, "/", NULL, MS_SLAVE | MS_REC, NULL) == 0) {
        mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL);
    }
    if (program->no_new_privileges && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) {
        fail("cannot set no_new_privs: %m");
    }
    if (!program->container) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
    }
    char text[24];
    snprintf(text, sizeof text, "%" PRId64, epoch);
    if (setenv("HIGHLANDER_EPOCH", text, 1) != 0) {
        fail("cannot set HIGHLANDER_EPOCH: %m");
    }
    if (read(release_pipe[0], text, 1) != 1) {
        _exit(EXIT_GATE_FAILED); // the gate has died
    }
    fuse_leave();
    signals_restore();
    execute(program->command);
}

static pid_t fork_with(unsigned long namespaces) {
    return (pid_t)syscall(SYS_clone, namespaces | SIGCHLD, 0, 0, 0, 0);
}

// Maps every id to itself if the gate may, and otherwise only its own.
static bool map_ids(pid_t pid, const char *kind, unsigned own) {
    char path[48], setgroups[48], line[48];
    snprintf(path, sizeof path, "/proc/%d/%s_map", pid, kind);
    if (write_file(path, "0 0 4294967295") || write_file(path, "0 0 65536")) {
        return true;
    }
    snprintf(setgroups, sizeof setgroups, "/proc/%d/setgroups", pid);
    if (kind[0] == 'g' && !write_file(setgroups, "deny")) {
        return false;
    }
    snprintf(line, sizeof line, "%u %u 1", own, own);
    return write_file(path, line);
}

// Without CAP_SYS_ADMIN, a PID namespace takes a user namespace.
static pid_t fork_as_pid_1(void) {
    pid_t pid = fork_with(CLONE_NEWPID | CLONE_NEWNS);
    if (pid >= 0 || errno != EPERM) {
        return pid;
    }
    pid = fork_with(CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWUSER);
    if (pid > 0 && !(map_ids(pid, "uid", geteuid()) && map_ids(pid, "gid", getegid()))) {
        int error = errno;
        kill(pid, SIGKILL);
        waitpid(pid, NULL, 0);
        errno = error;
        return -1;
    }
    return pid;
}

pid_t program_fork(const struct program *program, int64_t epoch) {
    if (pipe2(release_pipe, O_CLOEXEC) != 0) {
        return -1;
    }
    pid_t pid = program->pid_namespace ? fork_as_pid_1() : fork();
    if (pid == 0) {
        become_program(program, epoch);
    }
    int error = errno;
    close(release_pipe[0]);
    if (pid < 0) {
        close(release_pipe[1]);
    }
    errno = error;
    return pid;
}

void program_release(void) {
    // EPIPE means that the child is dead, which SIGCHLD will tell.
    if (write(release_pipe[1], "", 1) != 1 && errno != EPIPE) {
        fail("cannot start the program: %m");
    }
    close(release_pipe[1]);
}
