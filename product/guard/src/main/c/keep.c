// Keeps a server's agent process running, without the node and without a write to disk: keep SOCKET -- COMMAND...
//
// The command gets the listening socket as its standard input, so links can connect while it restarts. It writes a heartbeat to its standard
// output every second, and is killed and replaced if that stops. Its exit with 0 means that it is no longer needed.
#include "gate.h"

#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { START_SECONDS = 20, SILENT_SECONDS = 4, RESTART_INTERVAL = 100, MAX_FAILED_STARTS = 60, NICENESS = -5 };

static int starts_without_heartbeat;

static int listen_at(const char *path) {
    struct sockaddr_un address = unix_address(path);
    int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    unlink(path); // left by a keeper that was killed
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, SOMAXCONN) != 0) {
        fail("cannot listen at %s: %m", path);
    }
    return listener;
}

// 0 if there is no such file.
static ino_t inode_of(const char *path) {
    struct stat file;
    return lstat(path, &file) == 0 ? file.st_ino : 0;
}

// Returns true once the process has exited, and false if it is silent. A pause of the whole machine counts as one second.
static bool follow_heartbeats(int heartbeats) {
    for (int left = START_SECONDS; left > 0; left--) {
        if (poll(&(struct pollfd){.fd = heartbeats, .events = POLLIN}, 1, 1000) > 0) {
            char beats[64];
            if (read(heartbeats, beats, sizeof beats) <= 0) {
                return true;
            }
            left = SILENT_SECONDS + 1;
            starts_without_heartbeat = 0;
        }
    }
    return false;
}

// Returns the exit code.
static int run_once(int listener, char **command) {
    int heartbeats[2] = {-1, -1};
    pid_t process = pipe2(heartbeats, O_CLOEXEC) == 0 ? fork() : -1;
    if (process == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL); // the node then starts both again
        dup2(listener, STDIN_FILENO);
        dup2(heartbeats[1], STDOUT_FILENO);
        execute(command);
    }
    close(heartbeats[1]);
    if (process > 0 && !follow_heartbeats(heartbeats[0])) {
        kill(process, SIGKILL);
    }
    close(heartbeats[0]);
    int wait_status;
    return process > 0 && waitpid(process, &wait_status, 0) == process ? exit_code(wait_status) : EXIT_GATE_FAILED;
}

int keep_main(int argc, char **argv) {
    if (argc < 3 || strcmp(argv[1], "--") != 0) {
        fail("usage: highlander-gate keep SOCKET -- COMMAND...");
    }
    prctl(PR_SET_NAME, "agent-keeper");
    // A shutdown signals every process, but programs need their leases during their grace periods. The command inherits this.
    signal(SIGTERM, SIG_IGN);
    signal(SIGINT, SIG_IGN);
    signal(SIGHUP, SIG_IGN);
    // Renewals go before the programs, where that is allowed.
    setpriority(PRIO_PROCESS, 0, NICENESS);
    int listener = listen_at(argv[0]);
    ino_t own_socket = inode_of(argv[0]);
    for (;;) {
        centis restart_at = now() + RESTART_INTERVAL;
        int code = run_once(listener, argv + 2);
        // After an upgrade, the command may never start again.
        if (code == 0 || ++starts_without_heartbeat > MAX_FAILED_STARTS) {
            // A later keeper may have replaced it.
            if (inode_of(argv[0]) == own_socket) {
                unlink(argv[0]);
            }
            return code;
        }
        centis pause = restart_at - now();
        if (pause > 0) {
            sleep_for(pause);
        }
    }
}
