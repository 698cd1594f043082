package dev.highlander.workloads.report.notify;

import java.time.Duration;
import java.util.stream.Stream;

/** A problem of a server's process, machine or settings, which belongs to no workload. */
public enum ServerProblem {
    CONFIG_REJECTED(NoticeType.ConfigRejected, "the config file is accepted again"),
    CHANGES_LOST(NoticeType.ChangesLost, "the database has lost no further changes"),
    LOW_DISK(NoticeType.LowDisk, "there is enough disk space again"),
    LOW_MEMORY(NoticeType.LowMemory, "there is enough memory again"),
    SERVER_UNREACHABLE(NoticeType.ServerUnreachable, "the servers reach each other again"),
    CLOCK_SKEW(NoticeType.ClockSkew, "the clocks of the running servers agree again"),
    CONFIG_MISMATCH(NoticeType.ConfigMismatch, "the running servers have the same workloads again"),
    DATABASE_UNAVAILABLE(NoticeType.DatabaseUnavailable, "the database is available again"),
    AMBIGUOUS_NAME(NoticeType.AmbiguousName, "each name that the receiver lists matches one namespace again");

    final NoticeType type;
    final String recovery;

    ServerProblem(NoticeType type, String recovery) {
        this.type = type;
        this.recovery = recovery;
    }

    /** How long it must last to be reported. A database may be restarting, and a new file takes time to reach each server. */
    Duration delay() {
        return switch (this) {
            case DATABASE_UNAVAILABLE -> Duration.ofMinutes(1);
            case CONFIG_MISMATCH -> Duration.ofMinutes(2);
            default -> Duration.ZERO;
        };
    }

    /** The key of its stored mark. Those of workloads have slashes. */
    String markName() {
        return type.name();
    }

    static boolean isMarkName(String name) {
        return Stream.of(values()).anyMatch(problem -> problem.markName().equals(name));
    }
}
