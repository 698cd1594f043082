// The init container of a guarded pod: install DIRECTORY [--local]
//
// Copies this program to a volume, from which the guarded container runs it. --local: containers are process trees, so the gate will not be PID 1.
#include "gate.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

// Under another name first: init containers run again after a reboot, and a file that is being executed cannot be written.
static bool install_copy(int directory) {
    int copy = openat(directory, "next", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0755);
    return copy >= 0 && copy_self(copy) && fchmod(copy, 0755) == 0 && close(copy) == 0
           && renameat(directory, "next", directory, "highlander-gate") == 0;
}

static bool replace_link(int directory, const char *name, const char *target) {
    return (unlinkat(directory, name, 0) == 0 || errno == ENOENT) && symlinkat(target, directory, name) == 0;
}

static bool link_to_copy(int directory, const char *name) {
    return replace_link(directory, name, "highlander-gate");
}

// A copy on a noexec volume could not run. Process trees see the machine's files, so they can run the original.
static bool install_gate(int directory, bool local) {
    struct statvfs volume;
    if (!local || fstatvfs(directory, &volume) != 0 || !(volume.f_flag & ST_NOEXEC)) {
        return install_copy(directory);
    }
    char self[PATH_MAX] = "";
    return readlink("/proc/self/exe", self, sizeof self - 1) > 0 && replace_link(directory, "highlander-gate", self);
}

int install_main(int argc, char **argv) {
    bool local = argc == 2 && strcmp(argv[1], "--local") == 0;
    if (argc != 1 && !local) {
        fail("usage: highlander-gate install DIRECTORY [--local]");
    }
    int directory = open(argv[0], O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0 || !install_gate(directory, local) || (local && !link_to_copy(directory, "subreaper"))) {
        fail("cannot install the gate in %s: %m", argv[0]);
    }
    return 0;
}
