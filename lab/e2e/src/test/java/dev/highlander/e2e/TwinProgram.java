package dev.highlander.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A program of this machine, with the stop signal and user of its usual image. {@code twins/NAME.sh} in the resources starts it. */
enum TwinProgram {
    NGINX("SIGQUIT", 0, "start worker process ", "signal \\d+ \\((?!SIGCHLD|SIGIO)\\w+\\) received"),
    POSTGRES("SIGINT", 0, "ready to accept connections",
            "received \\w+ shutdown request|received SIGHUP|system is shut down"),
    REDIS("SIGTERM", 0, "Ready to accept connections", "Received SIG\\w+|DB saved on disk"),
    MOSQUITTO("SIGTERM", 0, " running", "terminating|Reloading config|Saving in-memory database"),
    JVM("SIGTERM", 143, "ready", "Full thread dump|shutdown hook"),
    /** A shell script under tini. */
    TINI("SIGTERM", 7, "ready", "caught \\d+"),
    /** The same script without an init, so that it gets the signals that tini does not forward. */
    SHELL("SIGWINCH", 0, "ready", "caught \\d+");

    static final Path JDK = Path.of(System.getProperty("java.home"));
    /** SIGKILL and SIGSTOP; SIGCHLD, which a shell does not report; and the two that the C library reserves. */
    private static final Set<Integer> NOT_TRAPPED = Set.of(9, 17, 19, 32, 33);
    /** The synchronous fault signals, and SIGTTIN and SIGTTOU. */
    private static final Set<Integer> NOT_FORWARDED_BY_TINI = Set.of(4, 5, 6, 7, 8, 11, 21, 22, 31);
    private static final Set<TwinProgram> LOADED = ConcurrentHashMap.newKeySet();

    final String stopSignal;
    /** The expected exit code after its stop signal. */
    final int exitCode;
    /** The text that it logs once it is serving. */
    final String readyText;
    /** What its log says of signals and of its stop. */
    final Pattern reactions;

    TwinProgram(String stopSignal, int exitCode, String readyText, String reactions) {
        this.stopSignal = stopSignal;
        this.exitCode = exitCode;
        this.readyText = readyText;
        this.reactions = Pattern.compile(reactions);
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    String image() {
        return "twin-" + id() + ":local";
    }

    /** Gives the nodes its image, once in a run. */
    void load(Cluster cluster) {
        if (LOADED.add(this)) {
            cluster.script("load-files", Stream.concat(Stream.of(image(), stopSignal), files().stream()).toList());
        }
    }

    /** What its image needs of this machine. The JDK is mounted, and named here for its libraries. */
    private List<String> files() {
        return switch (this) {
            case NGINX -> List.of("/usr/sbin/nginx");
            case POSTGRES -> Stream.concat(
                    Stream.of("bin/postgres", "bin/initdb", "bin/pg_controldata", "bin/pg_isready", "lib/plpgsql.so",
                            "lib/dict_snowball.so")
                            .map(file -> postgres().resolve(file).toString()),
                    Stream.of("/usr/share/postgresql", "/usr/share/zoneinfo/UTC", "/usr/bin/setpriv")).toList();
            case REDIS -> List.of("/usr/bin/redis-server", "/usr/bin/setpriv");
            case MOSQUITTO -> List.of("/usr/sbin/mosquitto");
            case JVM -> List.of(JDK + "/bin/java", JDK + "/lib/server/libjvm.so");
            case TINI -> List.of("/usr/bin/tini");
            case SHELL -> List.of();
        };
    }

    String securityContext() {
        return switch (this) {
            case REDIS -> "{capabilities: {drop: [ALL], add: [SETUID, SETGID]}}";
            case JVM -> "{runAsUser: 999, runAsGroup: 999}";
            case NGINX, POSTGRES, MOSQUITTO, TINI, SHELL -> "{}";
        };
    }

    /** Signals that it survives. It logs one reaction to each, except for Redis, which ignores SIGHUP. */
    List<Integer> handledSignals() {
        IntStream trapped = IntStream.rangeClosed(1, 64).filter(signal -> !NOT_TRAPPED.contains(signal));
        return switch (this) {
            case NGINX -> List.of(1, 10, 14, 28);
            case POSTGRES, REDIS -> List.of(1);
            case MOSQUITTO -> List.of(1, 10);
            case JVM -> List.of(3);
            case TINI -> trapped.filter(signal -> !NOT_FORWARDED_BY_TINI.contains(signal)).boxed().toList();
            case SHELL -> trapped.boxed().toList();
        };
    }

    /** The client that gives a server a value to keep; empty for a program that reads it from a file, or keeps none. */
    List<String> client(String address, String value) {
        return switch (this) {
            case POSTGRES -> List.of(postgres() + "/bin/psql", "-X", "-h", address, "-U", "app", "postgres", "-c",
                    "create table if not exists kept (value text); insert into kept values ('" + value + "')");
            case REDIS -> List.of("redis-cli", "-e", "-h", address, "set", "kept", value);
            case MOSQUITTO -> List.of("mosquitto_pub", "-h", address, "-q", "1", "-r", "-t", "kept", "-m", value);
            case NGINX, JVM, TINI, SHELL -> List.of();
        };
    }

    /** The folder of the newest PostgreSQL, on this machine and in the image. */
    static Path postgres() {
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            return versions.max(Comparator.naturalOrder()).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
