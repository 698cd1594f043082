package dev.highlander.workloads.internal.pipeline.notify;

import java.util.stream.Stream;

/** A problem of the leader's process or machine, which belongs to no workload. */
public enum ServerProblem {
    CONFIG_REJECTED(NoticeType.ConfigRejected, "the config file is accepted again"),
    CHANGES_LOST(NoticeType.ChangesLost, "the database has lost no further changes"),
    LOW_DISK(NoticeType.LowDisk, "there is enough disk space again"),
    LOW_MEMORY(NoticeType.LowMemory, "there is enough memory again"),
    SERVER_UNREACHABLE(NoticeType.ServerUnreachable, "the servers reach each other again");

    final NoticeType type;
    final String recovery;

    ServerProblem(NoticeType type, String recovery) {
        this.type = type;
        this.recovery = recovery;
    }

    /** The key of its stored mark. Those of workloads have slashes. */
    String markName() {
        return type.name();
    }

    static boolean isMarkName(String name) {
        return Stream.of(values()).anyMatch(problem -> problem.markName().equals(name));
    }
}
