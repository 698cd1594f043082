// A signal does not say whether it was sent to a process or to its group. A second process in the group tells the two apart.
#include "lock.h"

#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

enum { REPLY_TIMEOUT_MS = 1000 };

// A request is a signal's number. The reply is that number, and whether the signal was pending. It ends with its parent's socket.
static void serve(int channel) {
    sigset_t signals;
    sigfillset(&signals);
    sigprocmask(SIG_SETMASK, &signals, NULL);
    unsigned char message[2];
    while (read(channel, message, 1) == 1) {
        sigemptyset(&signals);
        sigaddset(&signals, message[0]);
        message[1] = sigtimedwait(&signals, NULL, &(struct timespec){0}) > 0;
        send(channel, message, sizeof message, MSG_NOSIGNAL);
    }
}

pid_t lock_start_sentinel(int *channel) {
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0) {
        return -1;
    }
    pid_t pid = fork();
    if (pid == 0) {
        close(ends[0]);
        serve(ends[1]);
        _exit(0);
    }
    close(ends[1]);
    *channel = ends[0];
    return pid;
}

// Without a reply it says no: a signal that arrives twice does less harm than one that is lost.
bool lock_sentinel_got(int channel, int signal_number) {
    unsigned char message[2] = {(unsigned char)signal_number, 0};
    while (recv(channel, (char[2]){0}, 2, MSG_DONTWAIT) > 0) {
        // A late reply to an earlier request.
    }
    struct pollfd reply = {.fd = channel, .events = POLLIN};
    return send(channel, message, 1, MSG_NOSIGNAL | MSG_DONTWAIT) == 1 && poll(&reply, 1, REPLY_TIMEOUT_MS) == 1
           && read(channel, message, sizeof message) == sizeof message && message[0] == signal_number && message[1];
}
