// Enforces one epoch of the server's lease. All of its gates share a directory in memory:
//
//   grant      the epoch and its deadline, which `up` replaces at each renewal
//   in-use     each gate and reaper has a read lock on it until the program is over
//   ended      the epoch has ended, so nothing starts under it
//   fuse       the shared fuse. A thousand gates would kill too slowly, so the first that sees the deadline kills for all
//   fuse-PID   one gate's own fuse, which also blows when that gate dies
#include "host.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

enum { MOST_GROUPS = 480, OVERDUE_TICK = 10, STOPPED_GATE_DELAY = 10 };

static const char ENDED[] = "ended", SHARED_FUSE[] = "fuse";

static const struct host_options *options;
static int directory = -1, in_use, shared_fuse, kill_timer;
static char gate_name[16];
static enum lease_state state = LEASE_HELD;
static centis deadline, next_check = NEVER;

static bool has_lease(void) {
    return directory >= 0;
}

// The stop signal comes this long before the deadline.
static centis warning(void) {
    return options->lease / 10;
}

void lease_join(const struct host_options *given) {
    options = given;
    if (options->epoch_directory == NULL) {
        return;
    }
    directory = open(options->epoch_directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    in_use = openat(directory, "in-use", O_RDONLY | O_CLOEXEC);
    if (in_use < 0) {
        fail("cannot open the lease in %s: %m", options->epoch_directory);
    }
    // Before the grant is read. `up` ends the epoch before it tests this lock, so one of us sees the other.
    status_lock(in_use, LOCK_ALIVE, F_RDLCK);
}

void lease_leave(void) {
    if (has_lease()) {
        close(in_use);
    }
}

// A grant of the same epoch proves that the lease has been held without a break.
static enum lease_state read_grant(void) {
    centis time = now(); // before the grant is read, so that a pause in between cannot hide a renewal
    struct grant grant = {.epoch = options->epoch, .order = ORDER_RUN};
    if (grant_read((struct location){directory, "grant"}, &grant) && grant.epoch == options->epoch && grant.deadline > deadline) {
        deadline = grant.deadline;
    }
    if (time >= deadline || grant.epoch != options->epoch || grant.order == ORDER_KILL || faccessat(directory, ENDED, F_OK, 0) == 0) {
        return LEASE_LOST;
    }
    return grant.order != ORDER_RUN || time >= deadline - warning() ? LEASE_ENDING : LEASE_HELD;
}

bool lease_has_ended(void) {
    return has_lease() && read_grant() == LEASE_LOST;
}

// Before Linux 5.6 the exit of any gate would blow a shared fuse.
static bool kernel_shares_fuses(void) {
    struct utsname system;
    int major = 0, minor = 0;
    return uname(&system) == 0 && sscanf(system.release, "%d.%d", &major, &minor) == 2 && (major > 5 || (major == 5 && minor >= 6));
}

int lease_open_fuses(void) {
    if (!has_lease()) {
        return -1;
    }
    lock_in_memory();
    snprintf(gate_name, sizeof gate_name, "%d", getpid());
    fuse_open(directory, gate_name, MOST_GROUPS * 2);
    shared_fuse = fifo_create(directory, SHARED_FUSE, 0600, O_RDWR);
    if (kernel_shares_fuses()) {
        fuse_share(SHARED_FUSE);
    }
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
    if (syscall(SYS_timer_create, CLOCK_BOOTTIME, &event, &kill_timer) != 0) {
        fail("cannot create a timer: %m");
    }
    return shared_fuse;
}

// The kernel kills a gate that is stopped or stuck, and so blows its fuse. Zero disarms the timer.
static void set_kill_timer(centis when) {
    struct itimerspec setting = {.it_value = to_timespec(when)};
    if (syscall(SYS_timer_settime, kill_timer, TIMER_ABSTIME, &setting, NULL) != 0) {
        fail("cannot set a timer: %m");
    }
}

static void blow_each_fuse(void) {
    DIR *entries = fdopendir(openat(directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    for (struct dirent *entry; entries != NULL && (entry = readdir(entries)) != NULL;) {
        if (entry->d_type == DT_FIFO) {
            fifo_send(directory, entry->d_name, '!');
        }
    }
    if (entries != NULL) {
        closedir(entries);
    }
}

static void end_epoch(void) {
    int marker = openat(directory, ENDED, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    close(marker);
    if (poll(&(struct pollfd){.fd = shared_fuse, .events = POLLIN}, 1, 0) > 0) {
        return; // another gate, or `up`, has blown it
    }
    fifo_send(directory, SHARED_FUSE, '!');
    if (!kernel_shares_fuses()) {
        blow_each_fuse();
    }
}

enum lease_state lease_check(void) {
    if (!has_lease() || state == LEASE_LOST) {
        return state;
    }
    enum lease_state found = read_grant();
    state = found > state ? found : state;
    if (state == LEASE_LOST || poll(&(struct pollfd){.fd = shared_fuse, .events = POLLIN}, 1, 0) > 0) {
        end_epoch();
        return state = LEASE_LOST;
    }
    set_kill_timer(deadline + STOPPED_GATE_DELAY);
    centis time = now();
    if (time >= next_check) {
        fuse_connect_all();
    }
    if (time >= next_check || next_check == NEVER) {
        centis overdue_at = deadline - options->lease * 45 / 100; // half the lease after the last renewal
        next_check = time < overdue_at ? overdue_at : earlier(time + OVERDUE_TICK, deadline);
    }
    return state;
}

centis lease_next_check(void) {
    return next_check;
}

centis lease_deadline(void) {
    return has_lease() ? deadline : NEVER;
}

bool lease_admits(pid_t child) {
    if (!has_lease()) {
        return true;
    }
    fuse_connect(child);
    fuse_connect(-child);
    // The gate may be paused after this check. From here on the fuses cover that.
    return lease_check() == LEASE_HELD;
}

void lease_blow_own_fuse(void) {
    if (has_lease()) {
        fuse_blow(directory, gate_name);
        fuse_connect_all();
        fuse_blow(directory, gate_name);
        fuse_reset();
        set_kill_timer(0);
    }
}

void lease_close_fuses(void) {
    if (has_lease()) {
        fuse_disconnect_all();
        fuse_remove(directory, gate_name);
    }
}
