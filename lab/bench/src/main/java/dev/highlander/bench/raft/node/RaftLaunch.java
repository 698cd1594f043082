package dev.highlander.bench.raft.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The settings for launching node processes.
 *
 * @param folder the log directory; all incarnations of a node append to {@code ID.log}
 * @param logLevel ERROR, WARN, INFO or DEBUG
 * @param flags the JVM flags
 * @param environment additional environment variables
 * @param before a command prefix, such as {@code ip netns exec NAME}, which must exec the command rather than fork it
 */
public record RaftLaunch(Path folder, String logLevel, List<String> flags, Map<String, String> environment,
        List<String> before) {
    public RaftLaunch {
        flags = List.copyOf(flags);
        environment = Map.copyOf(environment);
        before = List.copyOf(before);
    }

    /** The defaults: {@link NodeFlags}, and log level WARN. */
    public static RaftLaunch usual(Path folder) {
        return new RaftLaunch(folder, "WARN", NodeFlags.jvm(), NodeFlags.environment(), List.of());
    }

    /** Returns a copy with another log level. */
    public RaftLaunch withLogLevel(String level) {
        return new RaftLaunch(folder, level, flags, environment, before);
    }

    /** Returns a copy with other JVM flags. */
    public RaftLaunch withFlags(List<String> others) {
        return new RaftLaunch(folder, logLevel, others, environment, before);
    }

    /** Returns a copy with a command prefix. */
    public RaftLaunch withBefore(List<String> words) {
        return new RaftLaunch(folder, logLevel, flags, environment, words);
    }
}
