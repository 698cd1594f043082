// The parts of `highlander-gate lock`. lock.c describes how they work together.
#pragma once

#include "gate.h"

// Messages on the socket to the JVM: one of these types, and a byte of value. SupervisedGate.java has the same list.
enum lock_message {
    LOCK_START = 's',      // from the JVM: the gate's arguments are written
    LOCK_TERMINATE = 't',  // from the JVM: end the gate's wait
    LOCK_FINISH = 'f',     // from the JVM: exit with this code
    LOCK_EXITED = 'e',     // to the JVM: the gate exited with this code
    LOCK_KILLED = 'k',     // to the JVM: the gate was killed, and none of its descendants is left
    LOCK_UNKILLABLE = 'u', // to the JVM: the gate was killed, and has left a process that cannot be killed
};

// lock_files.c

// Creates a private directory, in memory if possible, and returns its path; NULL on failure.
char *lock_create_directory(void);
void lock_remove_directory(const char *directory);

// Reads a file of NUL-terminated words into a NULL-terminated array, after `reserved` empty places; NULL on failure.
char **lock_read_words(const char *file, size_t reserved);

// Copies the environment with which a process was started to a private file, and prints that file's path.
int lock_save_environment(const char *pid);

// lock_jvm.c

// Starts the JVM in a session of its own. Returns its pid and sets `channel` to the socket, or returns -1.
pid_t lock_start_jvm(char **command, const char *directory, int *channel);

// lock_sentinel.c

// Starts a process that stays in this process group, and notes the signals that it gets. Returns its pid, or -1.
pid_t lock_start_sentinel(int *channel);

// Whether the sentinel has got this signal since it was last asked about it.
bool lock_sentinel_got(int channel, int signal_number);
