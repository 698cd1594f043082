package dev.highlander.bench.raft.node;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How the JVM of a node that does nothing else is started: with as little memory as it does with. Half of what it takes is classes and what the JVM
 * itself needs, so the heap is small; C2's code and working memory would be another 10 MiB and more.
 */
public final class NodeFlags {

    private static final String NETTY = "-Dorg.apache.ratis.thirdparty.io.netty.";

    /** Of an entry of the class path that a node needs: a library, or one of our modules as a jar or as Maven has compiled it. */
    private static final Pattern NEEDED = Pattern.compile(
            "/(ratis|slf4j|logback|highlander-(bench|ownership-core|ownership-raft|tls))-[^/]*(?<!-tests)\\.jar$"
                    + "|/(bench|ownership-core|ownership-raft|tls)/target/classes$");

    private NodeFlags() {}

    /** For the command line. */
    public static List<String> jvm() {
        return List.of("-XX:+UseSerialGC", "-Xms24m", "-Xmx24m", "-Xmn4m", "-Xss256k",
                // Right after a change of leaders a compiler takes the processor from those who wait for the new one.
                "-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=2",
                // Else the whole heap is collected each time that a seventh of the room for code has been filled.
                "-XX:ReservedCodeCacheSize=32m", "-XX:SweeperThreshold=80",
                // What only the better compiler reads of a start-up cache is left out of it.
                "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining",
                // Buffers are cut from pieces of 128 KiB instead of 2 MiB, by one thread.
                NETTY + "allocator.maxOrder=4", NETTY + "eventLoopThreads=1", NETTY + "leakDetection.level=disabled",
                "-XX:+UseCompactObjectHeaders", "-XX:MaxDirectMemorySize=24m", "-XX:TrimNativeHeapInterval=5000",
                "-Xlog:disable", "-Xlog:all=error:stderr", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow");
    }

    /** Of the C library: its memory for all threads in one place. */
    public static Map<String, String> environment() {
        return Map.of("MALLOC_ARENA_MAX", "1");
    }

    /**
     * What a program that embeds a node has on its class path. The JVM keeps the directory of every jar in the heap, used or not: of all of
     * Highlander's that is 6 MiB.
     */
    static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(NEEDED.asPredicate()).collect(Collectors.joining(File.pathSeparator));
    }
}
