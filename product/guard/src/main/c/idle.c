// A container that only keeps its image on a node: idle
#include "gate.h"

int idle_main(int argc) {
    if (argc != 0) {
        fail("usage: highlander-gate idle");
    }
    // The runtime sends the image's stop signal, which can be any. As PID 1 this process gets only those that it blocks or handles.
    sigset_t all;
    sigfillset(&all);
    if (sigprocmask(SIG_SETMASK, &all, NULL) != 0) {
        fail("cannot receive signals: %m");
    }
    while (sigwaitinfo(&all, NULL) < 0) {
        // Interrupted by a debugger or a cgroup freezer.
    }
    return 0;
}
