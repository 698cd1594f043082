package dev.highlander.bench.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The programs that the guarded workloads run. All but the first are "hostile", meaning hard to stop. Those are defined
 * in {@code hostile.sh}, and need a real container runtime.
 */
public enum Program {
    /** One process that ends on SIGTERM. */
    HEARTBEAT,
    /** Stops on SIGINT, but takes longer than a lease to exit. */
    SLOW_SIGINT,
    /** Stops on SIGQUIT, but takes longer than a lease to exit. */
    SLOW_SIGQUIT,
    /** Changes from root to another user, in a container without CAP_KILL. */
    NO_CAP_KILL,
    /** 200 busy processes under a CPU limit. */
    BUSY,
    /** Children in sessions of their own, and a new one every second. */
    SESSIONS,
    /** {@link #SLOW_SIGINT}, {@link #NO_CAP_KILL}, {@link #BUSY} and {@link #SESSIONS} at once. */
    COMBINED,
    /** Stops on SIGQUIT. */
    NGINX,
    /** Stops on SIGINT, and changes its user. */
    POSTGRES,
    /** Changes its user without CAP_KILL. */
    REDIS,
    /** Changes its user. */
    MOSQUITTO;

    private static final String BASH = "/usr/bin/bash";
    private static final String SETPRIV = "/usr/bin/setpriv";

    /** Its name in options and reports. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether it is any other than the plain heartbeat. */
    public boolean isHostile() {
        return this != HEARTBEAT;
    }

    String stopSignal() {
        return switch (this) {
            case SLOW_SIGINT, COMBINED, POSTGRES -> "SIGINT";
            case SLOW_SIGQUIT, NGINX -> "SIGQUIT";
            case HEARTBEAT, NO_CAP_KILL, BUSY, SESSIONS, REDIS, MOSQUITTO -> "SIGTERM";
        };
    }

    /** How long the program keeps running after its stop signal. */
    Duration stopTime(Duration lease) {
        return this == SLOW_SIGINT || this == SLOW_SIGQUIT || this == COMBINED ? lease.plusSeconds(2) : Duration.ZERO;
    }

    /** The fields of a hostile program's container that set it apart, in YAML. */
    String container(String name, Duration lease) {
        boolean changesUser = this == NO_CAP_KILL || this == COMBINED || this == REDIS;
        return "command: [%s%s, /witness/%s, %s, %s, %s, '%s'], resources: {requests: {cpu: 10m}%s}%s".formatted(
                changesUser ? SETPRIV + ", --reuid=999, --regid=999, --clear-groups, " : "", BASH,
                Witness.HOSTILE_SCRIPT,
                name, id(), stopSignal(), stopTime(lease).toSeconds(),
                this == BUSY || this == COMBINED ? ", limits: {cpu: 50m}" : "",
                changesUser ? ", securityContext: {capabilities: {drop: [ALL], add: [SETUID, SETGID]}}" : "");
    }

    /** The host files that a hostile program's image needs. */
    List<String> files() throws IOException {
        return Stream.concat(Stream.of(BASH, SETPRIV), switch (this) {
            case NGINX -> Stream.of("/usr/sbin/nginx");
            case POSTGRES -> postgresFiles();
            case REDIS -> Stream.of("/usr/bin/redis-server");
            case MOSQUITTO -> Stream.of("/usr/sbin/mosquitto");
            case HEARTBEAT, SLOW_SIGINT, SLOW_SIGQUIT, NO_CAP_KILL, BUSY, SESSIONS, COMBINED -> Stream.<String>empty();
        }).toList();
    }

    private static Stream<String> postgresFiles() throws IOException {
        Path versions = Path.of("/usr/lib/postgresql");
        if (!Files.isDirectory(versions)) {
            throw new IOException(versions + " is not on this machine; install the Debian package postgresql");
        }
        try (Stream<Path> all = Files.list(versions)) {
            Path home = all.max(Comparator.naturalOrder()).orElse(versions);
            return Stream.of(home + "/bin/postgres", home + "/bin/initdb", home + "/lib/plpgsql.so",
                    home + "/lib/dict_snowball.so", "/usr/share/postgresql", "/usr/share/zoneinfo/UTC");
        }
    }
}
