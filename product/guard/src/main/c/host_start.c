// Turns a fork of the gate into the program, a hook or a probe. The child does all that may wait for a disk.
//
// HostLauncher.java writes the file "launch". Each of its words ends with a NUL, and begins with a letter for its kind:
// g a cgroup's list of processes, u the command that changes the user, d the directory, e a variable, c the command.
#include "host.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// The program's user may not enter the attempt's directory, so it gets what it needs as open descriptors.
enum { OK_FD = 3, SELF_FD = 7, PROBLEM_FD = 8, LAUNCH_FD = 9, FIRST_FREE_FD = 10 };
enum { EXIT_START_ERROR = 128 };

static bool is_program;

// A code of the shell for a hook or probe. The program's own start error is in the file "problem".
__attribute__((format(printf, 2, 3))) static _Noreturn void refuse(int code, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    vdprintf(is_program ? PROBLEM_FD : STDERR_FILENO, format, arguments);
    va_end(arguments);
    _exit(is_program && code != EXIT_GATE_FAILED ? EXIT_START_ERROR : code);
}

// The words of one kind, without their letter, and then NULL.
static char **read_words(int file, char kind) {
    struct stat status;
    char *text = fstat(file, &status) == 0 ? calloc((size_t)status.st_size + 1, 1) : NULL;
    char **words = text == NULL ? NULL : calloc((size_t)status.st_size / 2 + 1, sizeof *words);
    if (words == NULL || pread(file, text, (size_t)status.st_size, 0) != status.st_size) {
        refuse(EXIT_GATE_FAILED, "cannot read its command and variables: %s\n", strerror(errno));
    }
    int count = 0;
    for (char *word = text; word < text + status.st_size; word += strlen(word) + 1) {
        if (word[0] == kind) {
            words[count++] = word + 1;
        }
    }
    return words;
}

static void open_as(int number, const char *path, int flags) {
    int file = open(path, flags, 0600);
    if (file < 0 || dup2(file, number) < 0) {
        say("cannot open %s: %m", path);
        _exit(EXIT_GATE_FAILED);
    }
    if (file != number) {
        close(file);
    }
}

// As the program's user. Only now do the variables apply, because one such as LD_PRELOAD must not take effect as root.
static _Noreturn void enter(char **command) {
    const char *directory = read_words(LAUNCH_FD, 'd')[0];
    umask(022);
    if (chdir("/") != 0 || chdir(directory) != 0) {
        refuse(126, "the directory %s does not exist, or the program's user may not enter it; set another `workingDir`\n", directory);
    }
    environ = read_words(LAUNCH_FD, 'e');
    for (int fd = OK_FD; fd < FIRST_FREE_FD; fd++) {
        fcntl(fd, F_SETFD, FD_CLOEXEC);
    }
    // If the node no longer listens, it may have taken the attempt for one that never began.
    if (is_program && write(OK_FD, "ok\n", 3) != 3) {
        _exit(EXIT_GATE_FAILED);
    }
    execvp(command[0], command);
    if (errno == EACCES) {
        refuse(126, "exec: \"%s\": permission denied\n", command[0]);
    }
    if (errno != ENOENT) {
        refuse(126, "exec: \"%s\": %s\n", command[0], strerror(errno));
    }
    if (strchr(command[0], '/') == NULL) {
        refuse(127, "exec: \"%s\": executable file not found in $PATH\n", command[0]);
    }
    if (access(command[0], F_OK) == 0) {
        refuse(127, "exec: \"%s\": its interpreter does not exist; check its first line and its line ends\n", command[0]);
    }
    refuse(127, "exec: \"%s\": stat %s: no such file or directory\n", command[0], command[0]);
}

int host_enter_main(int argc, char **argv) {
    if (argc < 1) {
        fail("usage: highlander-gate host-enter program|other [COMMAND...]");
    }
    is_program = strcmp(argv[0], "program") == 0;
    enter(is_program ? read_words(LAUNCH_FD, 'c') : argv + 1);
}

static void join_cgroups(void) {
    for (char **file = read_words(LAUNCH_FD, 'g'); *file != NULL; file++) {
        if (!write_file(*file, "0")) {
            refuse(EXIT_GATE_FAILED, "cannot join its control group: %s\n", strerror(errno));
        }
    }
}

// `command` is NULL for the program, whose words are in the file.
static _Noreturn void change_user(char **command) {
    char **prefix = read_words(LAUNCH_FD, 'u');
    if (prefix[0] == NULL) {
        enter(is_program ? read_words(LAUNCH_FD, 'c') : command);
    }
    open_as(SELF_FD, "/proc/self/exe", O_RDONLY);
    size_t before = (size_t)count_words(prefix), after = is_program ? 0 : (size_t)count_words(command);
    char **words = calloc(before + 3 + after + 1, sizeof *words);
    if (words == NULL || chdir("/") != 0) {
        refuse(EXIT_GATE_FAILED, "cannot change the user: %s\n", strerror(errno));
    }
    memcpy(words, prefix, before * sizeof *words);
    memcpy(words + before, (char *[]){"/proc/self/fd/7", "host-enter", is_program ? "program" : "other"}, 3 * sizeof *words);
    for (size_t i = 0; i < after; i++) {
        words[before + 3 + i] = command[i];
    }
    execute(words);
}

void start_command(char **command) {
    open_as(LAUNCH_FD, "launch", O_RDONLY);
    join_cgroups();
    change_user(command);
}

static _Noreturn void start_program(void) {
    open_as(PROBLEM_FD, "problem", O_WRONLY | O_APPEND | O_CREAT);
    if (lseek(PROBLEM_FD, 0, SEEK_END) > 0) {
        _exit(EXIT_START_ERROR); // the node has found no such account or envFile
    }
    open_as(LAUNCH_FD, "launch", O_RDONLY);
    join_cgroups();
    char text[64];
    snprintf(text, sizeof text, "%d %llu end\n", getpid(), own_start_time());
    if (!create_file(AT_FDCWD, "pid", text)) {
        refuse(EXIT_GATE_FAILED, "cannot record its PID: %s\n", strerror(errno));
    }
    // A stop that arrived before the gate listened could not send its request.
    if (access("stopping", F_OK) == 0) {
        _exit(128 + SIGTERM);
    }
    change_user(NULL);
}

// A program must be able to trap a signal that the node has inherited as ignored.
static void reset_signals(void) {
    for (int number = 1; number < NSIG; number++) {
        syscall(SYS_rt_sigaction, number, (const long[8]){0}, NULL, NSIG / 8); // SIG_DFL, also for the two that libc reserves
    }
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

static _Noreturn void become_child(const int streams[3], int words, int release) {
    char byte;
    fuse_leave();
    setsid();
    if (read(release, &byte, 1) != 1) {
        _exit(EXIT_GATE_FAILED); // the lease has ended, or the gate has died
    }
    is_program = words < 0;
    char **command = is_program ? NULL : read_words(words, 'c');
    int report = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, FIRST_FREE_FD);
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
        dup2(streams[fd], fd);
    }
    reset_signals();
    if (!is_program) {
        start_command(command);
    }
    dup2(report, OK_FD);
    start_program();
}

pid_t start_child(const int streams[3], int words) {
    int release[2];
    if (pipe2(release, O_CLOEXEC) != 0) {
        return -1;
    }
    pid_t pid = fork();
    if (pid == 0) {
        close(release[1]);
        become_child(streams, words, release[0]);
    }
    int error = errno;
    if (pid > 0 && !(lease_admits(pid) && write(release[1], "", 1) == 1)) {
        pid = 0;
    }
    close(release[0]);
    close(release[1]);
    errno = error;
    return pid;
}
