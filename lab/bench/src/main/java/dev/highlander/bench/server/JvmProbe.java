package dev.highlander.bench.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures a server's JVM from outside, with {@code jcmd} and Linux's {@code /proc}. */
public record JvmProbe(long pid) {
    /** Keeps compiler threads from exiting, which would take their CPU time out of {@link #compilerCpu}. */
    public static final String FLAG = "-XX:-UseDynamicNumberOfCompilerThreads";

    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    /** The unit of CPU times in {@code /proc} (USER_HZ). */
    private static final Duration TICK = Duration.ofMillis(10);
    /** The index of {@code utime} among the fields after a thread's name; {@code stime} follows. */
    private static final int USER_TIME = 11;

    /** Runs a full garbage collection, and returns the size of all objects that survive it. */
    public long liveHeapBytes() throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(pid), "GC.class_histogram").redirectErrorStream(true).start();
        String output = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = HISTOGRAM_TOTAL.matcher(output);
        if (jcmd.waitFor() != 0 || !total.find()) {
            throw new IOException("jcmd " + pid + " GC.class_histogram: expected a total, found: "
                    + output.substring(0, Math.min(300, output.length())));
        }
        return Long.parseLong(total.group(1));
    }

    /** The CPU time of the JIT compilers since the start. */
    public Duration compilerCpu() throws IOException {
        return threadCpu("CompilerThre");
    }

    /** The CPU time of the garbage collector's workers since the start. */
    public Duration collectorCpu() throws IOException {
        return threadCpu("GC Thread");
    }

    private Duration threadCpu(String partOfName) throws IOException {
        long ticks = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads) {
                try {
                    ticks += ticks(Files.readString(thread.resolve("stat")), partOfName);
                } catch (IOException e) {
                    // A thread may have exited since the listing.
                    if (Files.exists(thread)) {
                        throw e;
                    }
                }
            }
        }
        return TICK.multipliedBy(ticks);
    }

    /** The CPU ticks in a thread's {@code stat} line (proc_pid_stat(5)), or 0 if its name lacks the text. */
    static long ticks(String stat, String partOfName) {
        int endOfName = stat.lastIndexOf(')');
        if (endOfName < 0 || !stat.substring(0, endOfName).contains(partOfName)) {
            return 0;
        }
        String[] fields = stat.substring(endOfName + 2).split(" ", -1);
        return Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1]);
    }
}
