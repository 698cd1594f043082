// Chooses the subcommand.
#include "gate.h"

#include <fcntl.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

// Keeps the files that are opened later off descriptors 0 to 2. A program still finds those closed.
static void reserve_standard_streams(void) {
    for (int fd = 0; fd <= STDERR_FILENO; fd++) {
        if (fcntl(fd, F_GETFD) < 0 && open("/", O_PATH | O_CLOEXEC) < 0) {
            fail("cannot open /: %m");
        }
    }
}

int main(int argc, char **argv) {
    const char *subcommand = argc > 1 ? argv[1] : "";
    reserve_standard_streams();
    if (strcmp(subcommand, "probe") == 0) {
        return probe_main(argc - 2, argv + 2);
    }
    if (strcmp(subcommand, "install") == 0) {
        return install_main(argc - 2, argv + 2);
    }
    if (strcmp(subcommand, "idle") == 0) {
        return idle_main(argc - 2);
    }
    if (strcmp(subcommand, "host") == 0) {
        return host_main(argc - 2, argv + 2);
    }
    if (strcmp(subcommand, "host-enter") == 0) {
        return host_enter_main(argc - 2, argv + 2);
    }
    if (strcmp(subcommand, "host-exec") == 0) {
        return host_exec_main(argc - 2, argv + 2);
    }
    stay_in_memory(argv);
    prctl(PR_SET_NAME, "highlander-gate");
    if (strcmp(subcommand, "run") == 0) {
        return run_main(argc - 2, argv + 2);
    }
    if (strcmp(subcommand, "lock") == 0) {
        return lock_main(argc - 2, argv + 2);
    }
    if (strcmp(subcommand, "watchdog") == 0) {
        return watchdog_main(argc - 2, argv + 2);
    }
    fail("found `%s`, expected run, host, watchdog, probe, install or idle; Highlander starts this program itself", subcommand);
}
