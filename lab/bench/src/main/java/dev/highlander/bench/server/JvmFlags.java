package dev.highlander.bench.server;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Derives a child JVM's flags from this JVM's, so that compared servers run with the same settings as in normal use.
 */
public final class JvmFlags {
    /** The flags that children do not inherit: the AOT cache unless requested, agents, and flight recordings. */
    private static final List<String> OWN = List.of("-XX:AOT", "-agentlib:", "-agentpath:", "-javaagent:",
            "-XX:StartFlightRecording", "-XX:FlightRecorderOptions");

    private JvmFlags() {}

    /**
     * This JVM's flags for a child process.
     *
     * @param startUpCache whether to include this process's AOT cache (JEP 514)
     */
    public static List<String> inherited(boolean startUpCache) {
        return inherited(ManagementFactory.getRuntimeMXBean().getInputArguments(), startUpCache);
    }

    static List<String> inherited(List<String> all, boolean startUpCache) {
        return all.stream()
                .filter(flag -> OWN.stream().noneMatch(flag::startsWith)
                        || (startUpCache && flag.startsWith("-XX:AOTCache=")))
                .toList();
    }

    /**
     * Adds a flight recording of the server's whole run to the flags.
     *
     * @param folder where {@code NAME.jfr} is written on exit; null for no recording
     */
    public static List<String> recorded(List<String> flags, @Nullable Path folder, String name) {
        if (folder == null) {
            return flags;
        }
        List<String> with = new ArrayList<>(flags);
        with.add("-XX:StartFlightRecording=settings=profile,dumponexit=true,filename="
                + folder.toAbsolutePath().resolve(name + ".jfr"));
        return with;
    }
}
