// The supervisor of a host program, which has no namespace that would end its processes.
//
//   gate-reaper          copies the output and records the exit code. It may wait for a disk
//   +- highlander-gate   starts, stops and kills the processes, and enforces the server's lease. It touches no disk
//      +- command        in a session of its own, as is each hook and probe
//
// If either of the first two dies, the other kills the program. AttemptDirectory.java lists the files of their working directory.
#pragma once

#include "gate.h"

#include <poll.h>

enum host_mode { MODE_PROCESS, MODE_EXCLUSIVE_RUN, MODE_CONCURRENT_RUN };

struct host_options {
    enum host_mode mode;
    int stop_signal;
    bool stop_as_group;
    bool open_input;
    centis grace;                // for a stop that the gate itself begins
    const char *epoch_directory; // NULL for a program without a lease
    int64_t epoch;               // of the server's lease, as the program's lock names it
    centis lease;
};

// GateExit.java has the same bits.
enum outcome_flag {
    OUTCOME_STOPPED = 1 << 0,    // it did not end by itself
    OUTCOME_KILLED = 1 << 1,     // it had not ended after its grace period
    OUTCOME_LEFTOVERS = 1 << 2,  // a process's command has exited with 0, and others had to be killed
    OUTCOME_LEASE_LOST = 1 << 3, // its server's lease or its lock has ended
    OUTCOME_GATE_DIED = 1 << 4,
};

enum { MOST_NAMED = 20 };

// What the gate tells the reaper, in memory that they share.
struct outcome {
    bool is_final; // no process is left that the program's end waits for
    int code;
    unsigned flags;
    pid_t remaining[MOST_NAMED]; // the topmost processes for which a run waits; 0 ends the list
};

// What the reaper opens for the gate.
struct gate_files {
    int signals;
    int reaper;   // a socket that closes when the reaper dies. A byte makes the reaper look at the outcome
    int control;  // the FIFO of the node's requests
    int listener; // the socket for hooks and probes
    int output;   // the pipe to the reaper
};

// host_gate.c

int host_gate(const struct host_options *options, const struct gate_files *files, struct outcome *outcome);

// host_lease.c: the gate's side of one epoch of the server's lease. EpochDirectory.java is the other side.

enum lease_state { LEASE_HELD, LEASE_ENDING, LEASE_LOST };
// Before the fork of the gate. The epoch counts as in use until the gate has exited and the reaper has called lease_leave.
void lease_join(const struct host_options *options);
void lease_leave(void);
// For the reaper of a gate that has died.
bool lease_has_ended(void);
// In the gate. Returns a descriptor that is readable once the epoch has ended.
int lease_open_fuses(void);
// Reads the grant and connects new process groups. The state never goes back. Without a lease it is always LEASE_HELD.
enum lease_state lease_check(void);
centis lease_next_check(void);
centis lease_deadline(void);
// Connects a child that has not begun yet to both fuses, and returns whether it may begin.
bool lease_admits(pid_t child);
// Kills the program's process groups at once.
void lease_blow_own_fuse(void);
// Before the gate exits. What is left of the program is no longer covered.
void lease_close_fuses(void);

// host_stop.c: which processes get the stop signal, and when.

void stop_set_program(const struct host_options *options, pid_t command);
// Call it when the stop begins, and again as processes exit.
void stop_advance(bool command_has_exited);
// Signals each of the program's processes that has had no stop signal.
void stop_signal_rest(void);
// A run's processes are its command's session and their live descendants. A daemon is none of them.
bool run_has_processes(void);
void run_list_topmost(pid_t *pids, int size);
void run_kill(void);

// host_start.c: from a fork of the gate to the program.

// Forks a child with these standard streams. Returns -1 with errno if that fails, and 0 if the lease does not allow a start.
// With `words`, a file of the command's words, it is a hook or a probe. With -1 it is the program itself.
pid_t start_child(const int streams[3], int words);
// Becomes a command with the cgroups, user, directory and variables of the attempt in the working directory.
_Noreturn void start_command(char **command);

// host_handlers.c: hooks and exec probes, which Kubernetes calls handlers.

enum { MOST_HANDLERS = 64 };
int handlers_listen(void);
// Fills MOST_HANDLERS entries.
void handlers_watch(struct pollfd *sources);
// Accepts and starts new ones, and kills those whose client has gone.
void handlers_serve(int listener, const struct pollfd *sources);
void handlers_note_exit(pid_t pid, int code);
// Whether a process is in the group of a handler, which may have exited.
bool handlers_own(pid_t pid);
// Kills those that run, and if asked also what the others have left. Returns whether there was any process.
bool handlers_kill(bool also_leftovers);
