package dev.highlander.server.processes;

import java.lang.management.ManagementFactory;
import java.util.List;

/** The flags of this JVM that its child processes get too. */
public final class InheritedFlags {
    /** A debugger, an agent or a recording belongs to one process, and only one may write a start-up cache. */
    private static final List<String> OWN = List.of("-XX:AOT", "-agentlib:", "-agentpath:", "-javaagent:",
            "-XX:StartFlightRecording", "-XX:FlightRecorderOptions");

    private InheritedFlags() {}

    public static List<String> get() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("-XX:AOTCache=") || OWN.stream().noneMatch(flag::startsWith)).toList();
    }
}
