// Clock, signals, arguments and messages.
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { NANOS_PER_CENTI = 10 * 1000 * 1000 };

// From the linker: where this program's file is mapped.
extern char __executable_start[], edata[];

static sigset_t original_mask;
static struct sigaction original_sigchld;

struct timespec to_timespec(centis time) {
    return (struct timespec){.tv_sec = time / 100, .tv_nsec = time % 100 * NANOS_PER_CENTI};
}

centis now(void) {
    struct timespec time;
    if (clock_gettime(CLOCK_BOOTTIME, &time) != 0) {
        fail("cannot read the clock: %m");
    }
    return (centis)time.tv_sec * 100 + time.tv_nsec / NANOS_PER_CENTI;
}

centis earlier(centis one, centis other) {
    return one < other ? one : other;
}

void sleep_for(centis duration) {
    struct timespec left = to_timespec(duration > 0 ? duration : 0);
    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
}

int timer_open(void) {
    int timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    if (timer < 0) {
        fail("cannot create a timer: %m");
    }
    return timer;
}

void timer_set(int timer, centis when) {
    struct itimerspec setting = {.it_value = to_timespec(when > 0 ? when : 1)}; // 0 would disarm it
    if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, NULL) != 0) {
        fail("cannot set a timer: %m");
    }
}

int signals_open(void) {
    sigset_t all;
    sigfillset(&all);
    // With SIGCHLD ignored, the kernel would discard the exit status of children.
    const struct sigaction standard = {.sa_handler = SIG_DFL};
    int signals = signalfd(-1, &all, SFD_CLOEXEC | SFD_NONBLOCK);
    if (signals < 0 || sigprocmask(SIG_SETMASK, &all, &original_mask) != 0
        || sigaction(SIGCHLD, &standard, &original_sigchld) != 0) {
        fail("cannot receive signals: %m");
    }
    return signals;
}

void signals_restore(void) {
    sigaction(SIGCHLD, &original_sigchld, NULL);
    sigprocmask(SIG_SETMASK, &original_mask, NULL);
}

int exit_code(int wait_status) {
    return WIFSIGNALED(wait_status) ? 128 + WTERMSIG(wait_status) : WEXITSTATUS(wait_status);
}

void execute(char **command) {
    execvp(command[0], command);
    int code = errno == ENOENT ? 127 : 126;
    say("cannot execute %s: %m", command[0]);
    _exit(code);
}

void hide_arguments(char **arguments) {
    for (; *arguments != NULL; arguments++) {
        memset(*arguments, 0, strlen(*arguments));
    }
}

int count_words(char **words) {
    int count = 0;
    while (words[count] != NULL) {
        count++;
    }
    return count;
}

bool copy_self(int target) {
    int self = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
    if (self < 0) {
        return false;
    }
    ssize_t copied;
    while ((copied = sendfile(target, self, NULL, 1 << 20)) > 0) {
    }
    close(self);
    return copied == 0;
}

bool lock_in_memory(void) {
    return mlock(__executable_start, (uintptr_t)edata - (uintptr_t)__executable_start) == 0;
}

void stay_in_memory(char **argv) {
    struct statfs file_system;
    if ((statfs("/proc/self/exe", &file_system) == 0 && file_system.f_type == TMPFS_MAGIC) || lock_in_memory()) {
        return;
    }
    // RLIMIT_MEMLOCK is too low. A memfd is a file on tmpfs, so the copy returns above.
    int copy = memfd_create("highlander-gate", MFD_CLOEXEC);
    if (copy >= 0 && fstatfs(copy, &file_system) == 0 && file_system.f_type == TMPFS_MAGIC && copy_self(copy)) {
        fexecve(copy, argv, environ);
    }
    say("the gate cannot keep itself in memory (%m), so a disk that hangs could delay it; raise RLIMIT_MEMLOCK to 1 MiB");
    close(copy);
}

int64_t parse_number(const char *name, const char *text) {
    size_t digits = strspn(text, "0123456789");
    if (digits == 0 || digits > 15 || text[digits] != '\0') {
        fail("%s: found `%s`, expected a number of up to 15 digits", name, text);
    }
    return strtoll(text, NULL, 10);
}

int parse_signal(const char *name, const char *text) {
    static const struct {
        const char *name;
        int number;
    } known[] = {
        {"HUP", SIGHUP},   {"INT", SIGINT},   {"QUIT", SIGQUIT}, {"ABRT", SIGABRT}, {"KILL", SIGKILL},   {"USR1", SIGUSR1},
        {"USR2", SIGUSR2}, {"ALRM", SIGALRM}, {"TERM", SIGTERM}, {"PWR", SIGPWR},   {"WINCH", SIGWINCH}, {"CONT", SIGCONT},
    };
    const char *plain = strncmp(text, "SIG", 3) == 0 ? text + 3 : text;
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        if (strcmp(plain, known[i].name) == 0) {
            return known[i].number;
        }
    }
    bool real_time = strncmp(plain, "RTMIN+", 6) == 0;
    char *end;
    long number = strtol(real_time ? plain + 6 : plain, &end, 10);
    if (*end != '\0' || number < 1 || number > SIGRTMAX - (real_time ? SIGRTMIN : 0)) {
        fail("%s: found `%s`, expected a signal's number, or a name such as SIGINT or SIGRTMIN+3", name, text);
    }
    return (int)number + (real_time ? SIGRTMIN : 0);
}

ssize_t read_file(int directory, const char *name, char *buffer, size_t size) {
    int file = openat(directory, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
    if (file < 0) {
        return -1;
    }
    ssize_t length = read(file, buffer, size - 1);
    close(file);
    buffer[length > 0 ? length : 0] = '\0';
    return length;
}

static bool write_and_close(int file, const char *text) {
    if (file < 0) {
        return false;
    }
    bool written = write(file, text, strlen(text)) == (ssize_t)strlen(text);
    close(file);
    return written;
}

bool write_file(const char *path, const char *text) {
    return write_and_close(open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK), text);
}

bool create_file(int directory, const char *name, const char *text) {
    return write_and_close(openat(directory, name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600), text);
}

unsigned long long own_start_time(void) {
    enum { FIELDS_AFTER_NAME = 19 };
    char text[1024];
    const char *field = read_file(AT_FDCWD, "/proc/self/stat", text, sizeof text) > 0 ? strrchr(text, ')') : NULL;
    for (int i = 0; field != NULL && i <= FIELDS_AFTER_NAME; i++) {
        field = strchr(field + 1, ' ');
    }
    if (field == NULL) {
        fail("cannot read /proc/self/stat: %m");
    }
    return strtoull(field, NULL, 10);
}

__attribute__((format(printf, 1, 0))) static void write_line(const char *format, va_list arguments) {
    char line[1024] = "highlander: ";
    size_t length = strlen(line);
    vsnprintf(line + length, sizeof line - length - 1, format, arguments);
    length = strlen(line);
    line[length++] = '\n';
    if (write(STDERR_FILENO, line, length) < 0) {
        return; // nowhere else to report it
    }
}

void say(const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    write_line(format, arguments);
    va_end(arguments);
}

void fail(const char *format, ...) {
    int error = errno;
    tree_kill(); // before the message, which may block
    errno = error;
    va_list arguments;
    va_start(arguments, format);
    write_line(format, arguments);
    va_end(arguments);
    _exit(EXIT_GATE_FAILED);
}

struct sockaddr_un unix_address(const char *path) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof address.sun_path) {
        fail("the path %s is too long for a socket", path);
    }
    strcpy(address.sun_path, path);
    return address;
}
