// Some inits exit unless they are PID 1, which the gate is. Such an init gets a PID namespace of its own when its container restarts.
#include "gate.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// On the status volume, which outlives the container.
static const char MARKER[] = "needs-pid-1";

static char process_name[32];

bool init_needs_namespace(int directory) {
    const char *setting = getenv("HIGHLANDER_PID_NAMESPACE");
    if (setting == NULL) {
        return faccessat(directory, MARKER, F_OK, 0) == 0;
    }
    if (strcmp(setting, "true") != 0 && strcmp(setting, "false") != 0) {
        fail("HIGHLANDER_PID_NAMESPACE: found `%s`, expected true or false", setting);
    }
    return setting[0] == 't';
}

bool init_recognize(pid_t pid) {
    // As the kernel names processes, in 15 characters.
    static const char *const inits[] = {"init", "s6-overlay-suex", "s6-linux-init", "systemd", "openrc-init", "runit", "runit-init"};
    if (!tree_name(pid, process_name, sizeof process_name)) {
        return false;
    }
    for (size_t i = 0; i < sizeof inits / sizeof inits[0]; i++) {
        if (strcmp(process_name, inits[i]) == 0) {
            return true;
        }
    }
    return false;
}

void init_report(int directory, int namespace_error) {
    // In an image without a system init, "init" is somebody's script.
    if (strcmp(process_name, "init") == 0 && access("/sbin/init", X_OK) != 0 && access("/bin/init", X_OK) != 0) {
        return;
    }
    // InitFailures.java recognizes both messages by their words up to "PID 1".
    char message[512];
    if (namespace_error == 0) {
        snprintf(message, sizeof message,
                 "%s has failed, probably because it is not PID 1. It gets a PID namespace of its own when this container "
                 "restarts; set the variable HIGHLANDER_PID_NAMESPACE=true to have that from the first start. "
                 "Without SYS_ADMIN, ping and ports below 1024 may fail there",
                 process_name);
    } else {
        snprintf(message, sizeof message,
                 "%s must be PID 1, and this container may not create a PID namespace (%s). Set `command` to the service "
                 "itself instead of the init, or allow user namespaces (seccompProfile Unconfined), or add SYS_ADMIN",
                 process_name, strerror(namespace_error));
    }
    say("%s", message);
    write_file("/dev/termination-log", message);
    int marker = openat(directory, MARKER, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644);
    if (marker < 0) {
        say("cannot remember that for the next start: %m");
    } else {
        close(marker);
    }
}
