package dev.highlander.guard.internal.pod;

import dev.highlander.guard.gate.GateFiles;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A container that runs behind a gate. The main one has the root of the status volume, and each other one a directory in it.
 *
 * @param name empty for the main container
 */
public record GuardedContainer(Role role, String name) {
    public static final GuardedContainer MAIN = new GuardedContainer(Role.MAIN, "");
    /** The exit code of a gate whose pod must not be resumed. */
    public static final int POD_OUTDATED = 214;

    /** How the kubelet runs a container. */
    public enum Role {
        /** The ordinary container whose starts get new epochs. */
        MAIN,
        /** Another ordinary container. */
        CONTAINER,
        /** An init container that runs to completion. */
        INIT,
        /** A native sidecar. */
        SIDECAR
    }

    /** The main container, and those that a list of {@link #directory directories} names. */
    public static List<GuardedContainer> parse(String directories) {
        return Stream.concat(Stream.of(MAIN), Stream.of(directories.split(" ", -1)).filter(word -> !word.isEmpty())
                .map(word -> word.split("\\.", 2))
                .map(parts -> new GuardedContainer(Role.valueOf(parts[0].toUpperCase(Locale.ROOT)), parts[1])))
                .toList();
    }

    /** Below the status volume. No file of a gate has such a name, because a container's name has no dot. */
    public String directory() {
        return role == Role.MAIN ? "." : role.name().toLowerCase(Locale.ROOT) + "." + name;
    }

    /** Its files as the agent sees them; {@code watchdog.c} derives the same. */
    public GateFiles files(GateFiles main) {
        return role == Role.MAIN
                ? main
                : new GateFiles(main.grantFile().resolveSibling("grant." + directory()),
                        main.statusFile().resolveSibling(directory()).resolve("status"));
    }

    /** Whether a Job waits for it to end. */
    public boolean isOrdinary() {
        return role == Role.MAIN || role == Role.CONTAINER;
    }
}
