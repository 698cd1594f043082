// The command line of `run`, and the settings that a container gives it.
#include "gate.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void prepare_container(struct options *options) {
    // The installer leaves this file where containers are process trees, which their runtime ends together with the gate.
    if (getpid() != 1 && faccessat(options->status.directory, "../bin/subreaper", F_OK, 0) != 0) {
        fail("the gate is not PID 1, so it could not stop the program; remove shareProcessNamespace and hostPID");
    }
    const char *stop_signal = getenv("HIGHLANDER_STOP_SIGNAL");
    if (stop_signal != NULL) {
        options->stop_signal = parse_signal("HIGHLANDER_STOP_SIGNAL", stop_signal);
    }
    options->program.pid_namespace = init_needs_namespace(options->status.directory);
}

struct options options_parse(int argc, char **argv) {
    struct options options = {.stop_signal = SIGTERM, .parent = -1};
    int i = 0;
    for (; i + 1 < argc && strcmp(argv[i], "--") != 0; i++) {
        const char *name = argv[i];
        if (strcmp(name, "--container") == 0) {
            options.program.container = true;
        } else if (strcmp(name, "--no-new-privileges") == 0) {
            options.program.no_new_privileges = true;
        } else if (strcmp(name, "--grant") == 0) {
            options.grant = locate(argv[++i]);
        } else if (strcmp(name, "--status") == 0) {
            options.status = locate(argv[++i]);
        } else if (strcmp(name, "--warning") == 0) {
            options.warning = parse_number(name, argv[++i]);
        } else if (strcmp(name, "--grace") == 0) {
            options.grace = parse_number(name, argv[++i]);
        } else if (strcmp(name, "--linger") == 0) {
            options.linger = parse_number(name, argv[++i]);
        } else if (strcmp(name, "--stop-signal") == 0) {
            options.stop_signal = parse_signal(name, argv[++i]);
        } else if (strcmp(name, "--group") == 0) {
            options.program.group = (pid_t)parse_number(name, argv[++i]);
        } else if (strcmp(name, "--parent") == 0) {
            options.parent = (int)parse_number(name, argv[++i]);
            fcntl(options.parent, F_SETFD, FD_CLOEXEC);
        } else {
            fail("run: unknown option %s", name);
        }
    }
    if (options.program.container) {
        options.grant = options.grant.name == NULL ? locate(DEFAULT_GRANT) : options.grant;
        options.status = options.status.name == NULL ? locate(DEFAULT_STATUS) : options.status;
    }
    if (i + 1 >= argc || options.grant.name == NULL || options.status.name == NULL) {
        fail("usage: highlander-gate run --grant FILE --status FILE --warning TIME --grace TIME [OPTION]... -- COMMAND...");
    }
    options.program.command = argv + i + 1;
    if (options.program.container) {
        prepare_container(&options);
    }
    return options;
}
