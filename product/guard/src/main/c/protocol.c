// The grant file, the status file and the FIFOs.
//
// A grant is one line: GATE EPOCH DEADLINE ORDER. The agent replaces the file atomically. An order that a gate does not know means "stop".
// A status is two lines of 256 bytes, overwritten in place. Each has its text twice, so that a reader can tell a torn read.
//   ID STATE EPOCH CLOCK STARTED PID
//   STATE CLOCK FLAGS
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { LINE = 256 };

static const char WATCHDOG_FILE[] = "watchdog";
static const char *const STATES[] = {"waiting", "running", "stopping", "done", "completed"};
static const char *const ORDERS[] = {"run", "stop", "kill", "skip", "idle", "replace", "restart"};

// Splits text in place. Returns the number of words, or -1 if there are more than `most`.
static int split(char *text, char **words, int most) {
    int count = 0;
    char *rest;
    for (char *word = strtok_r(text, " \n", &rest); word != NULL; word = strtok_r(NULL, " \n", &rest)) {
        if (count == most) {
            return -1;
        }
        words[count++] = word;
    }
    return count;
}

static int index_of(const char *word, const char *const *names, int count) {
    while (--count >= 0 && strcmp(word, names[count]) != 0) {
    }
    return count;
}

static bool read_id(const char *word, char *id) {
    if (strspn(word, "0123456789abcdef-") != ID_LENGTH || word[ID_LENGTH] != '\0') {
        return false;
    }
    memcpy(id, word, ID_LENGTH + 1);
    return true;
}

static bool read_number(const char *word, int64_t *number) {
    size_t digits = strspn(word, "0123456789");
    *number = strtoll(word, NULL, 10);
    return digits <= 18 && word[digits] == '\0';
}

struct location locate(const char *path) {
    const char *slash = strrchr(path, '/');
    char directory[PATH_MAX];
    snprintf(directory, sizeof directory, "%.*s.", slash == NULL ? 0 : (int)(slash - path + 1), path);
    struct location file = {open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC), slash == NULL ? path : slash + 1};
    if (file.directory < 0) {
        fail("cannot open the directory of %s: %m", path);
    }
    return file;
}

bool grant_read(struct location file, struct grant *grant) {
    char text[LINE], *words[4];
    if (read_file(file.directory, file.name, text, sizeof text) <= 0 || split(text, words, 4) != 4) {
        return false;
    }
    int order = index_of(words[3], ORDERS, ORDER_COUNT);
    grant->order = order < 0 ? ORDER_STOP : (enum order)order;
    return read_id(words[0], grant->gate) && read_number(words[1], &grant->epoch) && read_number(words[2], &grant->deadline);
}

int status_create(struct location file, const struct status *status) {
    static const char next[] = "status.next";
    unlinkat(file.directory, next, 0);
    int created = openat(file.directory, next, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
    if (created < 0 || fchmod(created, 0644) != 0) {
        fail("cannot create the gate's status file: %m");
    }
    status_lock(created, LOCK_ALIVE, F_WRLCK);
    status_lock(created, LOCK_WAITING, F_WRLCK);
    status_write(created, status);
    if (renameat(file.directory, next, file.directory, file.name) != 0) {
        fail("cannot replace the gate's status file: %m");
    }
    return created;
}

void status_write(int file, const struct status *status) {
    char first[LINE / 2 - 1], second[LINE / 2 - 1], text[2 * LINE + 1];
    const char *state = STATES[status->state];
    centis clock = now();
    int first_length = snprintf(first, sizeof first, "%s %s %" PRId64 " %" PRId64 " %" PRId64 " %d", status->id, state,
                                status->epoch, clock, status->started, getpid());
    int second_length = snprintf(second, sizeof second, "%s %" PRId64 " %u", state, clock, status->flags);
    int length = snprintf(text, sizeof text, "%s %-*s\n%s %-*s\n", first, LINE - 2 - first_length, first, second,
                          LINE - 2 - second_length, second);
    if (length != 2 * LINE || pwrite(file, text, 2 * LINE, 0) != 2 * LINE) {
        fail("cannot write the gate's status file: %m");
    }
}

static bool parse_status(char *text, struct status *status) {
    char *words[18];
    if (split(text, words, 18) != 18) {
        return false;
    }
    for (int i = 0; i < 6; i++) {
        if (strcmp(words[i], words[i + 6]) != 0 || strcmp(words[12 + i % 3], words[15 + i % 3]) != 0) {
            return false;
        }
    }
    int state = index_of(words[1], STATES, 5);
    int64_t flags;
    if (state < 0 || !read_id(words[0], status->id) || !read_number(words[2], &status->epoch)
        || !read_number(words[3], &status->clock) || !read_number(words[4], &status->started)
        || !read_number(words[14], &flags)) {
        return false;
    }
    status->state = (enum state)state;
    status->flags = (unsigned)flags;
    return true;
}

bool status_read(int file, struct status *status) {
    for (int attempt = 0; attempt < 3; attempt++) {
        char text[2 * LINE + 1] = "";
        if (pread(file, text, 2 * LINE, 0) != 2 * LINE) {
            return false;
        }
        if (parse_status(text, status)) {
            return true;
        }
    }
    return false;
}

int status_open_live(struct location file, struct status *status) {
    int opened = openat(file.directory, file.name, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
    if (opened >= 0 && !(status_is_locked(opened, LOCK_ALIVE) && status_read(opened, status))) {
        close(opened);
        return -1;
    }
    return opened;
}

void status_lock(int file, enum status_lock lock, short type) {
    struct flock range = {.l_type = type, .l_whence = SEEK_SET, .l_start = lock, .l_len = 1};
    while (fcntl(file, F_OFD_SETLKW, &range) != 0) {
        if (errno != EINTR) {
            fail("cannot lock the gate's status file: %m");
        }
    }
}

bool status_is_locked(int file, enum status_lock lock) {
    // The agent's own test of LOCK_ALIVE is a read lock, which must not count.
    struct flock range = {.l_type = lock == LOCK_ALIVE ? F_RDLCK : F_WRLCK, .l_whence = SEEK_SET, .l_start = lock, .l_len = 1};
    return fcntl(file, F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK;
}

void watchdog_announce(struct location grant) {
    int file = openat(grant.directory, WATCHDOG_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    struct flock range = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = LOCK_ALIVE, .l_len = 1};
    if (file < 0 || fchmod(file, 0644) != 0 || fcntl(file, F_SETLK, &range) != 0) {
        fail("cannot lock the watchdog's file: %m");
    }
}

bool watchdog_is_alive(struct location grant) {
    int file = openat(grant.directory, WATCHDOG_FILE, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    bool alive = status_is_locked(file, LOCK_ALIVE);
    close(file);
    return alive;
}

int fifo_create(int directory, const char *name, mode_t mode, int access) {
    // The agent may be another user, so the umask must not apply.
    bool exists = mkfifoat(directory, name, mode) == 0 ? fchmodat(directory, name, mode, 0) == 0 : errno == EEXIST;
    int fifo = exists ? openat(directory, name, access | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW) : -1;
    if (fifo < 0) {
        fail("cannot create the FIFO %s: %m", name);
    }
    return fifo;
}

bool fifo_send(int directory, const char *name, char byte) {
    int fifo = openat(directory, name, O_WRONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
    if (fifo < 0) {
        return false;
    }
    bool sent = write(fifo, &byte, 1) == 1;
    close(fifo);
    return sent;
}
