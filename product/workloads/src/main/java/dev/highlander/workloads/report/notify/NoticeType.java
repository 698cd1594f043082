package dev.highlander.workloads.report.notify;

/** What a notice reports. The names are stored, and are the event types of the JSON format. */
enum NoticeType {
    ChangesLost("database lost changes"),
    RunFailed("failed"), RunTimedOut("timed out"), RunMissed("missed a run"), CrashLoop("crash-looping"),
    GaveUp("gave up"), RunStuck("stuck"),
    Unhealthy("unhealthy"), FailoverBlocked("failover blocked"), Failover("failed over"), Reminder("not recovered"),
    Recovered("recovered"), RunSucceeded("succeeded"), Test("test"),
    ConfigRejected("config file rejected"), LowDisk("low on disk space"), LowMemory("low on memory"),
    ServerUnreachable("server unreachable"),
    DatabaseUnavailable("database unavailable"), ClockSkew("clocks differ"), ConfigMismatch("config files differ"),
    RunOutput("printed output"),
    AmbiguousName("ambiguous workload name"), StillSuspended("still suspended");

    final String label;

    NoticeType(String label) {
        this.label = label;
    }

    /** Whether it reports something that happened at one time, as opposed to a state that lasts. */
    boolean isIncident() {
        return this == RunFailed || this == RunTimedOut || this == RunMissed || this == CrashLoop || this == Failover;
    }

    boolean isProblem() {
        return this != Recovered && this != RunSucceeded && this != Test;
    }
}
