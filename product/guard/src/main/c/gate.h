// highlander-gate: runs a program only until the deadline that the guard's agent has granted. docs/internals/gate.md describes the design.
#pragma once

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/un.h>
#include <time.h>

enum {
    EXIT_GATE_FAILED = 125,
    EXIT_LEASE_LOST = 213,
    EXIT_POD_OUTDATED = 214,
    ID_LENGTH = 36,
    SENT_TO_GROUP = 0x6c6f636b, // the value of a queued signal that the caller's process group has got already
};

// Hundredths of a second. As a point in time, on CLOCK_BOOTTIME, which goes on while the machine is suspended.
typedef int64_t centis;
#define NEVER INT64_MAX

// The subcommands. Each gets the arguments after its name.
int run_main(int argc, char **argv);
int watchdog_main(int argc, char **argv);
int host_main(int argc, char **argv);
int host_enter_main(int argc, char **argv);
int host_exec_main(int argc, char **argv);
int probe_main(int argc, char **argv);
int install_main(int argc, char **argv);
int idle_main(int argc);
int lock_main(int argc, char **argv);

// system.c

centis now(void);
struct timespec to_timespec(centis time);
centis earlier(centis one, centis other);
void sleep_for(centis duration);
int timer_open(void);
void timer_set(int timer, centis when);
// Blocks every signal, and returns a signalfd for them.
int signals_open(void);
// In a child: restores the signal mask and dispositions that this process was started with.
void signals_restore(void);
// The exit code as a shell reports it.
int exit_code(int wait_status);
// Replaces this process. If that fails, exits with 126 or 127 as a shell does.
_Noreturn void execute(char **command);
// Erases arguments from this process's command line, so that `pgrep -f` finds only the command itself.
void hide_arguments(char **arguments);
int count_words(char **words);
// Writes this program's file to a descriptor.
bool copy_self(int target);
// Makes sure that none of this program's code has to be read from a disk again. Returns false if the limits forbid that.
bool lock_in_memory(void);
// The same, but may execute the program anew to that end.
void stay_in_memory(char **argv);
int64_t parse_number(const char *name, const char *text);
int parse_signal(const char *name, const char *text);
ssize_t read_file(int directory, const char *name, char *buffer, size_t size);
bool write_file(const char *path, const char *text);
// Creates or replaces a file that only its owner can read.
bool create_file(int directory, const char *name, const char *text);
// When this process began, in clock ticks since the boot. It tells this process from a later one with the same PID.
unsigned long long own_start_time(void);
struct sockaddr_un unix_address(const char *path);
// Writes a line to stderr. That can block, so a gate does not call it while its program lives.
__attribute__((format(printf, 1, 2))) void say(const char *format, ...);
__attribute__((format(printf, 1, 2))) _Noreturn void fail(const char *format, ...);

// protocol.c: the files that gate, agent, watchdog and probes share. GateFiles.java is the other side.

// A file whose directory is open, so that no later lookup of a path can wait for a disk.
struct location {
    int directory;
    const char *name;
};
struct location locate(const char *path);

#define DEFAULT_GRANT "/.highlander/agent/grant"
#define DEFAULT_STATUS "/.highlander/gate/status"

// All but the first three are for a gate that waits; Gate.java says what they mean.
enum order { ORDER_RUN, ORDER_STOP, ORDER_KILL, ORDER_SKIP, ORDER_IDLE, ORDER_REPLACE, ORDER_RESTART, ORDER_COUNT };
struct grant {
    char gate[ID_LENGTH + 1];
    int64_t epoch;
    centis deadline;
    enum order order;
};
bool grant_read(struct location file, struct grant *grant);

enum state { WAITING, RUNNING, STOPPING, DONE, COMPLETED };
enum flag {
    FLAG_TERMINATING = 1 << 0, // the container runtime has begun to stop the container
    FLAG_NOT_RENEWED = 1 << 1, // the program is stopped because the deadline has come
    FLAG_FAILED = 1 << 2,      // it has ended by itself, and not with 0
    FLAG_UNKILLABLE = 1 << 3,  // the gate may not signal one of its processes
    FLAG_LINGERING = 1 << 4,   // it has exited, and the gate waits for its other processes
    FLAG_LEFTOVERS = 1 << 5,   // those had to be killed
    FLAG_HOOK_FAILED = 1 << 6, // it is stopped because its postStart hook has failed
};
struct status {
    char id[ID_LENGTH + 1];
    enum state state;
    int64_t epoch;
    centis clock; // when it was written; only status_read sets it
    centis started;
    unsigned flags;
};

// Bytes of the status file that serve as locks. The kernel releases them however their owner ends.
enum status_lock {
    LOCK_ALIVE,      // the gate, as long as it lives
    LOCK_WAITING,    // the gate, until it starts its program or gives up
    LOCK_PROBE,      // startup probes that wait for that
    LOCK_POST_START, // a postStart hook that has not finished
    LOCK_READINESS,  // a readiness probe that waits in the background for its first success
};
// Replaces the status file by a new one, which this process has locked. Returns its descriptor.
int status_create(struct location file, const struct status *status);
void status_write(int file, const struct status *status);
bool status_read(int file, struct status *status);
// Opens and reads the status of a gate that lives; -1 if there is none.
int status_open_live(struct location file, struct status *status);
// type is F_RDLCK, F_WRLCK or F_UNLCK. Waits until the lock is free.
void status_lock(int file, enum status_lock lock, short type);
bool status_is_locked(int file, enum status_lock lock);

// The watchdog locks a file beside the grant for as long as it lives.
void watchdog_announce(struct location grant);
bool watchdog_is_alive(struct location grant);

// FIFOs beside the status file. The gate reads the first and the agent the second; a byte makes them look at the files at once.
#define WAKE_FIFO "wake"
#define NOTIFY_FIFO "notify"
// Bytes with a meaning of their own on WAKE_FIFO.
enum { WAKE_PRE_STOP = 'T', WAKE_HOOK_FAILED = 'H' };
int fifo_create(int directory, const char *name, mode_t mode, int access);
bool fifo_send(int directory, const char *name, char byte);

// fuse.c: a FIFO that makes the kernel kill the program when a byte is written to it, or when the gate dies.

enum { MOST_TARGETS = 4096 };
// Returns a descriptor that is readable once the fuse has blown. Each target takes one of `descriptors`.
int fuse_open(int directory, const char *gate, int descriptors);
// From now on each target takes a second descriptor, which connects it to that FIFO beside the fuse too.
void fuse_share(const char *name);
// Connects a process, or with a negative number a process group.
void fuse_connect(pid_t target);
// Connects every process of the program. Returns false if the gate may not signal one of them.
bool fuse_connect_all(void);
// Lets every connected process outlive the gate.
void fuse_disconnect_all(void);
// Forgets that it has blown, before a program starts.
void fuse_reset(void);
bool fuse_blow(int directory, const char *gate);
void fuse_remove(int directory, const char *gate);
// In a child: restores the limit on open files, and closes the write end, which would keep the fuse from blowing.
void fuse_leave(void);

// tree.c: the processes of the program.

void tree_open(void);
// As PID 1 visits every other process, otherwise every descendant.
void tree_visit(void (*visit)(pid_t pid));
// The same, but finds them all before it visits the first, so a visit may end a parent.
void tree_visit_listed(void (*visit)(pid_t pid));
// Whether a signal has paused a process.
bool tree_is_stopped(pid_t pid);
// The parent of a process; 0 if it is gone.
pid_t tree_parent(pid_t pid);
// The real user of a process; -1 if it is gone.
uid_t tree_user(pid_t pid);
// The name of a process, which may be a zombie.
bool tree_name(pid_t pid, char *name, size_t size);
// The name of its executable, or else its own. A process that runs a script is named after the script.
bool tree_program(pid_t pid, char *name, size_t size);
// Changes the effective user, for a root without CAP_KILL.
bool tree_become(uid_t user);
// Like kill, but also reaches another user's process if the gate can become that user.
bool tree_signal(pid_t pid, int signal);
// As PID 1, sends SIGKILL in one system call to those that it may signal.
void tree_kill_namespace(void);
// Sends SIGKILL to all of them.
void tree_kill(void);

// program.c

struct program {
    char **command;
    bool container;     // it gets a session of its own, as from a container runtime
    bool pid_namespace; // it is PID 1 of a namespace of its own
    pid_t group;        // the process group that it joins; 0 for the gate's
    bool no_new_privileges;
};
// Forks a child that executes the command after program_release. Returns -1 with errno if that is not possible.
pid_t program_fork(const struct program *program, int64_t epoch);
void program_release(void);

// options.c

struct options {
    struct location grant, status;
    centis warning;
    centis grace;  // after a stop that the gate itself begins; 0 for no limit
    centis linger; // for other processes after the program's exit
    int stop_signal;
    int parent; // a descriptor that closes when the gate's caller dies; -1 for none
    struct program program;
};
struct options options_parse(int argc, char **argv);

// init.c: inits that refuse to run unless they are PID 1.

bool init_needs_namespace(int directory);
// Whether a program that has just failed is such an init. Call it before the process is reaped.
bool init_recognize(pid_t pid);
void init_report(int directory, int namespace_error);
