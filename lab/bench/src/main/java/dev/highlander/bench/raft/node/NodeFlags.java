package dev.highlander.bench.raft.node;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * JVM settings that minimize the memory of a standalone Raft node. Classes and the JVM itself account for half of it.
 * The heap is small, and the C2 compiler is off, since it would add over 10 MiB.
 */
public final class NodeFlags {

    private static final String NETTY = "-Dorg.apache.ratis.thirdparty.io.netty.";

    /**
     * Matches the class path entries that a node needs: libraries, and Highlander's modules as jars or class
     * directories.
     */
    private static final Pattern NEEDED = Pattern.compile(
            "/(ratis|slf4j|logback|highlander-(bench|ownership-core|ownership-raft|tls))-[^/]*(?<!-tests)\\.jar$"
                    + "|/(bench|ownership-core|ownership-raft|tls)/target/classes$");

    private NodeFlags() {}

    /** The JVM flags. */
    public static List<String> jvm() {
        return List.of("-XX:+UseSerialGC", "-Xms24m", "-Xmx24m", "-Xmn4m", "-Xss256k",
                // Compile less, since the JIT would compete for CPU right after a leader change.
                "-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=2",
                // By default, filling each seventh of the code cache triggers a full GC.
                "-XX:ReservedCodeCacheSize=32m", "-XX:SweeperThreshold=80",
                // Omit method profiles from the AOT cache, since only C2 uses them.
                "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining",
                // Use Netty chunks of 128 KiB instead of 2 MiB, and one event loop thread.
                NETTY + "allocator.maxOrder=4", NETTY + "eventLoopThreads=1", NETTY + "leakDetection.level=disabled",
                "-XX:+UseCompactObjectHeaders", "-XX:MaxDirectMemorySize=24m", "-XX:TrimNativeHeapInterval=5000",
                "-Xlog:disable", "-Xlog:all=error:stderr", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow");
    }

    /** The environment, which limits glibc's malloc to one arena. */
    public static Map<String, String> environment() {
        return Map.of("MALLOC_ARENA_MAX", "1");
    }

    /**
     * The minimal class path of an application that embeds a node. The JVM keeps every jar's directory on the heap,
     * which for all of Highlander's jars takes 6 MiB.
     */
    static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(NEEDED.asPredicate()).collect(Collectors.joining(File.pathSeparator));
    }
}
