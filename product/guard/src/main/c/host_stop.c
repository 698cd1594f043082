// The rules for stopping a host program. No process gets the stop signal twice.
//
// 1. In a run that is stopped by SIGTERM, all processes get it at once. With --stop-as-group the command's process group does,
//    and the other rules apply to the rest. So a task that has left the group, as rq's do, can finish.
// 2. In a process that is stopped by SIGTERM, the command gets it first, and rule 3 applies once the command has exited.
// 3. Otherwise it descends through shells, because a waiting shell can survive SIGINT and SIGQUIT. It ends at each other program,
//    whose children get it only after its exit. So a pool behind a start script can finish its tasks. What a shell starts
//    afterwards, as in a trap, is left alone while that shell lives. run-script.sh follows the same rule.
// 4. Shortly before the kill, every process that has had no signal gets it.
#include "host.h"

#include <string.h>
#include <unistd.h>

enum { MOST_SESSIONS = 1024, MOST_VISITED = 4096 };

static const struct host_options *options;
static pid_t command;
static bool has_begun, found;

static pid_t sessions[MOST_SESSIONS];
static int session_count;

// The processes that have had their turn. Those that do not fit are killed after the grace period.
static struct {
    pid_t pid;
    bool is_shell, is_signalled;
} visited[MOST_VISITED];
static int visited_count, round_start;

static pid_t *listed;
static int list_space;

void stop_set_program(const struct host_options *given, pid_t pid) {
    options = given;
    command = pid;
    sessions[session_count++] = command;
}

// The command counts from its fork, before it has its session. With more sessions than fit, daemons count too.
static bool belongs_to_run(pid_t pid) {
    pid_t session = getsid(pid);
    for (int i = 0; i < session_count; i++) {
        if (sessions[i] == session || sessions[i] == pid) {
            return true;
        }
    }
    return session_count == MOST_SESSIONS;
}

static bool belongs_to_program(pid_t pid) {
    return options->mode == MODE_PROCESS || belongs_to_run(pid);
}

// A descendant with its own session, such as the command of `su`, looks like a daemon once its parent has ended.
static void note_session(pid_t pid) {
    pid_t session = getsid(pid);
    if (session > 0 && !belongs_to_run(pid) && belongs_to_run(tree_parent(pid))) {
        sessions[session_count++] = session;
    }
}

// Visits parents first, or a shell would go on with its next command.
static void visit_program(void (*visit)(pid_t pid)) {
    if (options->mode != MODE_PROCESS) {
        tree_visit(note_session);
    }
    tree_visit_listed(visit);
}

static int find_visited(pid_t pid) {
    for (int i = 0; i < visited_count; i++) {
        if (visited[i].pid == pid) {
            return i;
        }
    }
    return -1;
}

static void signal_once(pid_t pid) {
    int index = find_visited(pid);
    if (!belongs_to_program(pid) || (index < 0 && visited_count == MOST_VISITED)) {
        return;
    }
    if (index < 0) {
        index = visited_count++;
        visited[index].pid = pid;
    }
    if (!visited[index].is_signalled) {
        visited[index].is_signalled = true;
        tree_signal(pid, options->stop_signal);
        if (tree_is_stopped(pid)) {
            tree_signal(pid, SIGCONT);
        }
    }
}

static bool is_shell(const char *program) {
    static const char *const shells[] = {"sh", "ash", "bash", "busybox", "dash", "ksh", "ksh93", "lksh", "mksh", "zsh"};
    for (size_t i = 0; i < sizeof shells / sizeof shells[0]; i++) {
        if (strcmp(program, shells[i]) == 0) {
            return true;
        }
    }
    return false;
}

// A process's turn comes when it has no parent but the gate, or together with the shell that is its parent.
static void signal_if_due(pid_t pid) {
    if (visited_count == MOST_VISITED || find_visited(pid) >= 0 || !belongs_to_program(pid)) {
        return;
    }
    pid_t parent = tree_parent(pid);
    int above = find_visited(parent);
    char program[32];
    if ((parent == getpid() || (above >= round_start && visited[above].is_shell)) && tree_program(pid, program, sizeof program)) {
        visited[visited_count].pid = pid;
        visited[visited_count++].is_shell = is_shell(program);
        // tee ends with its input, and the writer still needs it.
        if (strcmp(program, "tee") != 0 || pid == command) {
            signal_once(pid);
        }
    }
}

// Rule 4 must not wait for a paused child that rule 2 or 3 has passed over: its parent may be waiting for it.
static void continue_if_paused(pid_t pid) {
    if (belongs_to_program(pid) && tree_is_stopped(pid)) {
        tree_signal(pid, SIGCONT);
    }
}

static void signal_if_in_group(pid_t pid) {
    if (pid == command || getpgid(pid) == command) {
        signal_once(pid);
    }
}

void stop_advance(bool command_has_exited) {
    bool is_first = !has_begun, is_term = options->stop_signal == SIGTERM;
    has_begun = true;
    if (is_term && options->mode != MODE_PROCESS) {
        if (is_first) {
            stop_signal_rest();
        }
        return;
    }
    if (options->stop_as_group && is_first) {
        visit_program(signal_if_in_group);
    }
    if (is_term && !command_has_exited) {
        signal_once(command);
    } else {
        round_start = visited_count;
        visit_program(signal_if_due);
    }
    if (is_first) {
        visit_program(continue_if_paused);
    }
}

void stop_signal_rest(void) {
    visit_program(signal_once);
}

static void find_in_run(pid_t pid) {
    found |= belongs_to_run(pid);
}

// A process that forks and exits during the walk is still found, as a zombie.
bool run_has_processes(void) {
    found = false;
    tree_visit(find_in_run);
    return found;
}

static void list_if_topmost(pid_t pid) {
    if (list_space > 0 && belongs_to_run(pid) && !belongs_to_run(tree_parent(pid))) {
        *listed++ = pid;
        list_space--;
    }
}

void run_list_topmost(pid_t *pids, int size) {
    listed = pids;
    list_space = size;
    tree_visit(list_if_topmost);
}

static void kill_if_in_run(pid_t pid) {
    if (belongs_to_run(pid)) {
        tree_signal(pid, SIGKILL);
    }
}

void run_kill(void) {
    visit_program(kill_if_in_run);
}
