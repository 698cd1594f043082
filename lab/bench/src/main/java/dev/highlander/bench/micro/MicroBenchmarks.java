package dev.highlander.bench.micro;

import dev.highlander.bench.server.JvmFlags;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** Lists and runs this package's JMH benchmarks. */
public final class MicroBenchmarks {
    private static final String PACKAGE = MicroBenchmarks.class.getPackageName() + ".";

    private MicroBenchmarks() {}

    /**
     * The names, as {@code Class.method}, of the benchmarks that match any of the regular expressions; all if there are
     * none.
     *
     * @throws java.util.regex.PatternSyntaxException if an expression is invalid
     */
    public static List<String> matching(List<String> expressions) {
        return BenchmarkList.defaultList().find(new RunProgress(System.err), expressions, List.of()).stream()
                .map(BenchmarkListEntry::getUsername).map(MicroBenchmarks::shortName).toList();
    }

    /** A benchmark's name without its package. */
    static String shortName(String name) {
        return name.startsWith(PACKAGE) ? name.substring(PACKAGE.length()) : name;
    }

    /**
     * Runs the benchmarks.
     *
     * @param progress receives a line per iteration
     * @param table receives the final results
     * @param json the file for JSON results; may be null
     * @throws RunnerException if a benchmark fails, or another JMH run is active on this machine
     */
    public static void run(RunPlan plan, PrintStream progress, PrintStream table, @Nullable Path json)
            throws RunnerException, IOException {
        if (json != null) {
            // Fail now, rather than after the run, if the file is not writable.
            Files.writeString(json, "");
        }
        Collection<RunResult> results = new Runner(options(plan).build(), new RunProgress(progress)).run();
        ResultFormatFactory.getInstance(ResultFormatType.TEXT, table).writeOut(results);
        table.flush();
        if (json != null) {
            try (PrintStream file = new PrintStream(Files.newOutputStream(json))) {
                ResultFormatFactory.getInstance(ResultFormatType.JSON, file).writeOut(results);
            }
        }
    }

    private static ChainedOptionsBuilder options(RunPlan plan) {
        TimeValue round = new TimeValue(plan.round().toNanos(), TimeUnit.NANOSECONDS);
        ChainedOptionsBuilder options = new OptionsBuilder().forks(plan.forks()).warmupIterations(plan.warmUps())
                .warmupTime(round).measurementIterations(plan.rounds()).measurementTime(round)
                .shouldFailOnError(true)
                // Use the launcher's heap, GC and object header settings.
                .jvmArgs(JvmFlags.inherited(false).toArray(String[]::new));
        plan.benchmarks().forEach(options::include);
        plan.profilers().forEach(options::addProfiler);
        return options;
    }
}
