// Starts the JVM that holds a lock's lease, out of reach of the signals and the Java options that are meant for the command.
#include "lock.h"

#include <ctype.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

// In the JVM's order of precedence, lowest first.
static const char *const OPTION_VARIABLES[] = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"};

// What a site sets so that every JVM reaches its servers: trust stores, proxies and address families.
// An agent, a collector or a JMX port would break this JVM, or take what the command needs.
static const char *const NETWORK_PROPERTIES[] = {"-Djavax.net.", "-Djava.net.", "-Djava.security.properties", "-Djava.security.krb5.",
                                                 "-Djdk.tls.",   "-Djdk.net.",  "-Djdk.http",                 "-Dsun.net.",
                                                 "-Dhttp.",      "-Dhttps.",    "-Dsocks"};

// Writes one argument in the syntax of the java launcher's argument files.
static void write_argument(FILE *out, const char *prefix, const char *text) {
    fprintf(out, "\"%s", prefix);
    for (; *text != '\0'; text++) {
        if (*text == '\n') {
            fputs("\\n", out);
        } else {
            fprintf(out, "%s%c", *text == '"' || *text == '\\' ? "\\" : "", *text);
        }
    }
    fputs("\"\n", out);
}

static bool is_network_property(const char *option) {
    for (size_t i = 0; i < sizeof NETWORK_PROPERTIES / sizeof *NETWORK_PROPERTIES; i++) {
        if (strncmp(option, NETWORK_PROPERTIES[i], strlen(NETWORK_PROPERTIES[i])) == 0) {
            return true;
        }
    }
    return false;
}

// Splits as the JVM does: at white space outside single or double quotes.
static void write_network_properties(FILE *out, const char *options) {
    char *word = malloc(strlen(options) + 1);
    while (word != NULL && *options != '\0') {
        size_t length = 0;
        for (char quote = 0; *options != '\0' && (quote != 0 || !isspace((unsigned char)*options)); options++) {
            if (*options == quote) {
                quote = 0;
            } else if (quote == 0 && (*options == '"' || *options == '\'')) {
                quote = *options;
            } else {
                word[length++] = *options;
            }
        }
        word[length] = '\0';
        if (is_network_property(word)) {
            write_argument(out, "", word);
        }
        options += *options != '\0';
    }
    free(word);
}

// A file, because everybody can read a command line, and a trust store may have a password.
static bool write_options(const char *file, const char *directory, pid_t supervisor) {
    FILE *out = fopen(file, "we");
    if (out == NULL) {
        return false;
    }
    write_argument(out, "-Dhighlander.lock.directory=", directory);
    fprintf(out, "-Dhighlander.lock.supervisor=%d\n", (int)supervisor);
    for (size_t i = 0; i < sizeof OPTION_VARIABLES / sizeof *OPTION_VARIABLES; i++) {
        const char *options = getenv(OPTION_VARIABLES[i]);
        if (options != NULL) {
            write_network_properties(out, options);
            unsetenv(OPTION_VARIABLES[i]);
        }
    }
    return fclose(out) == 0;
}

// A service manager signals every process of a unit. The lease must be renewed until the command has stopped.
static void ignore_stop_signals(void) {
    const int ignored[] = {SIGHUP, SIGINT, SIGTERM, SIGUSR1};
    for (size_t i = 0; i < sizeof ignored / sizeof *ignored; i++) {
        signal(ignored[i], SIG_IGN);
    }
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

// The other descriptors stay open, for an option such as --config <(...).
static void exec_jvm(char **command, const char *directory, pid_t supervisor, int channel) {
    char options[PATH_MAX];
    snprintf(options, sizeof options, "@%s/jvm-options", directory);
    size_t count = (size_t)count_words(command);
    char **arguments = calloc(count + 2, sizeof *arguments);
    if (arguments == NULL || setsid() < 0 || dup2(channel, STDIN_FILENO) < 0 || !write_options(options + 1, directory, supervisor)) {
        return;
    }
    arguments[0] = command[0];
    arguments[1] = options;
    memcpy(arguments + 2, command + 1, count * sizeof *arguments);
    ignore_stop_signals();
    execv(arguments[0], arguments);
}

pid_t lock_start_jvm(char **command, const char *directory, int *channel) {
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0) {
        return -1;
    }
    pid_t supervisor = getpid();
    pid_t pid = fork();
    if (pid == 0) {
        exec_jvm(command, directory, supervisor, ends[1]);
        fail("lock: cannot run %s: %m", command[0]);
    }
    close(ends[1]);
    *channel = ends[0];
    return pid;
}
