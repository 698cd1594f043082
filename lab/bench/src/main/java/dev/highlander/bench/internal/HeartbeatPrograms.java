package dev.highlander.bench.internal;

import java.time.Duration;

/** Programs that append heartbeats to a file, which shows whether two copies ever ran at once. */
public interface HeartbeatPrograms {
    /** A program's pod template in YAML, for the process runtime. It has no volume, because a mount needs root or user namespaces. */
    String localTemplate(String program);

    /** How often a program has started. */
    int starts(String program);

    /** For how long two copies of a program have run at once. */
    Duration overlap(String program);
}
