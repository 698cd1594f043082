package dev.highlander.controlplane.node.runtime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * What the gate of a host program needs beside its command.
 *
 * @param grace the time that the program has after a stop which the gate itself begins
 * @param stopAsGroup whether the command's process group gets the stop signal at once
 * @param openInput whether the standard input stays open, instead of being {@code /dev/null}
 * @param epoch under which the program's lock was taken; empty for a program without a lock
 */
public record GateOptions(Duration grace, boolean stopAsGroup, boolean openInput, Optional<ServerEpoch> epoch) {
    public static final GateOptions DEFAULT = new GateOptions(Duration.ofSeconds(30), false, false, Optional.empty());

    /**
     * One epoch of a server's lease.
     *
     * @param directory where its gates find its deadline and its fuse
     */
    public record ServerEpoch(Path directory, long number, Duration leaseDuration) {}
}
