// Understands the command lines in manifests of version 0.2.0, which ran two Bash scripts through a copy of the dynamic loader:
//
//   DIR/ld.so --library-path DIR DIR/bash -p DIR/gate.sh [--subreaper] GRANT_FILE STATUS_FILE WARNING GRACE COMMAND...
//   DIR/ld.so --library-path DIR DIR/bash -p DIR/probe.sh STATUS_FILE startup|standby|post-start WAIT DELAY LIMIT [ACTION...]
//
// The installer makes DIR/ld.so a link to this program.
#include "probe.h"

#include <stdlib.h>
#include <string.h>

// These command lines do not have the probe's timeout. The kubelet enforces it, with two seconds to spare.
enum { PROBE_TIMEOUT = 0, STARTUP_TIMEOUT = 6000 };

static int gate(int argc, char **argv) {
    bool container = strcmp(argv[0], "--subreaper") != 0;
    char **words = container ? argv : argv + 1;
    char *options[] = {"--container", "--grant", words[0], "--status", words[1], "--warning", words[2], "--grace", words[3], "--"};
    size_t option_count = sizeof options / sizeof options[0], command_count = (size_t)(argv + argc - (words + 4));
    char **line = calloc(option_count + command_count + 1, sizeof *line);
    if (line == NULL) {
        fail("out of memory");
    }
    memcpy(line, options, sizeof options);
    memcpy(line + option_count, words + 4, command_count * sizeof *line);
    int skipped = container ? 0 : 1;
    return run_main((int)(option_count + command_count) - skipped, line + skipped);
}

static int probe(char **argv) {
    enum probe_kind kind = strcmp(argv[1], "startup") == 0 ? STARTUP : strcmp(argv[1], "standby") == 0 ? LIVENESS : POST_START;
    return probe_run(&(struct probe){
        .status = locate(argv[0]),
        .kind = kind,
        .longest_wait = parse_number("WAIT", argv[2]) * 100,
        .delay = parse_number("DELAY", argv[3]) * 100,
        .limit = parse_number("LIMIT", argv[4]) * 100,
        .timeout = kind == STARTUP ? STARTUP_TIMEOUT : PROBE_TIMEOUT,
        .action = argv + 5,
    });
}

int legacy_main(int argc, char **argv) {
    const char *script = argc >= 9 ? strrchr(argv[3], '/') : NULL;
    if (script != NULL && strcmp(script, "/gate.sh") == 0) {
        return gate(argc - 4, argv + 4);
    }
    if (script != NULL && strcmp(script, "/probe.sh") == 0) {
        return probe(argv + 4);
    }
    fail("expected the command line of gate.sh or probe.sh, as version 0.2.0 wrote it");
}
