package dev.highlander.bench;

import dev.highlander.bench.election.AtExit;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.TemporaryFolder;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.shards.TrialException;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The common frame of the benchmark commands. It prints progress to standard error and the result table to standard
 * output, writes the JSON file, and keeps the child processes' logs after a failure. A run can register a partial
 * report, which is printed if it is interrupted.
 */
final class ReportedRun {
    /** The conventional exit code after Ctrl-C. The process's actual exit code depends on the signal. */
    private static final int INTERRUPTED = 130;
    private static final int INCOMPLETE = 3;

    private final CommandSpec spec;
    private final ResultFile out;

    ReportedRun(CommandSpec spec, ResultFile out) {
        this.spec = spec;
        this.out = out;
    }

    /**
     * A benchmark's results.
     *
     * @param table the text for standard output
     * @param json creates the JSON for {@code --out}
     */
    record Report(String table, Supplier<String> json) {}

    /**
     * The result of a run.
     *
     * @param code the command's exit code; 1 keeps the logs
     */
    record Outcome(Report report, int code) {
        /** A fault suite's outcome: 1 for a violation, or else 3 if some faults could not be run. */
        static Outcome ofSuite(Report report, boolean clean, boolean complete) {
            return new Outcome(report, !clean ? 1 : complete ? 0 : INCOMPLETE);
        }
    }

    /**
     * The environment of a run.
     *
     * @param folder the temporary directory for logs
     * @param progress receives progress messages
     * @param soFar registers the partial report to print on interruption
     */
    record Context(Path folder, TimeSource time, Consumer<String> progress, Consumer<Supplier<Report>> soFar) {
        /** Runs a measurement. If it fails or is interrupted, the results so far are still reported. */
        Outcome measure(Measurement measurement, Supplier<Report> report) throws IOException, InterruptedException {
            soFar.accept(report);
            try {
                measurement.run();
                return new Outcome(report.get(), 0);
            } catch (LoadException | TrialException e) {
                progress.accept("highlander: " + e.getMessage());
                return new Outcome(report.get(), 1);
            }
        }
    }

    /** A measurement that collects its results as it goes. */
    interface Measurement {
        void run() throws LoadException, TrialException, IOException, InterruptedException;
    }

    /** The body of a benchmark. */
    interface Work {
        Outcome run(Context context) throws ElectionException, IOException, InterruptedException;
    }

    /**
     * Checks {@code --out}, runs a benchmark and reports its results.
     *
     * @param name the prefix of the temporary directory
     * @return the exit code
     */
    int call(String name, Work work) throws InterruptedException {
        out.check(spec);
        AtExit.@Nullable Pending[] interrupted = new AtExit.Pending[1];
        try (SystemTime time = new SystemTime("bench-timer"); TemporaryFolder folder = TemporaryFolder.make(name)) {
            Outcome outcome = work.run(new Context(folder.path(), time, this::progress,
                    soFar -> interrupted[0] = AtExit.add(() -> printInterrupted(soFar))));
            if ((outcome.code() != 0 && AtExit.awaitEnding()) || !cancel(interrupted[0])) {
                // The shutdown hook prints the partial report.
                return INTERRUPTED;
            }
            print(outcome.report());
            if (outcome.code() == 1) {
                Path kept = Files.move(folder.path(),
                        folder.path().resolveSibling(folder.path().getFileName() + "-kept"));
                tell("highlander: the run's logs and records are in " + kept);
            }
            return outcome.code();
        } catch (ElectionException | IOException e) {
            if (AtExit.awaitEnding()) {
                return INTERRUPTED;
            }
            tell("highlander: " + e.getMessage());
            return 1;
        } catch (RuntimeException e) {
            // Exceptions are expected while the shutdown hook kills the child processes.
            if (AtExit.awaitEnding()) {
                return INTERRUPTED;
            }
            throw e;
        } finally {
            boolean _ = cancel(interrupted[0]);
        }
    }

    /** Cancels the partial report. Returns false if the shutdown hook will print it anyway. */
    private static boolean cancel(AtExit.@Nullable Pending pending) {
        return pending == null || pending.cancel();
    }

    /** Prints progress, except during shutdown, when it would interleave with the partial report. */
    private void progress(String line) {
        if (!AtExit.isEnding()) {
            tell(line);
        }
    }

    private void tell(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }

    /** Prints the results so far, so that interrupting a long run does not lose them. */
    private void printInterrupted(Supplier<Report> soFar) {
        tell("highlander: interrupted; these are the results so far");
        try {
            print(soFar.get());
        } catch (IOException e) {
            tell("highlander: " + e.getMessage());
        }
    }

    private void print(Report report) throws IOException {
        PrintWriter printer = spec.commandLine().getOut();
        printer.print(report.table());
        printer.flush();
        if (out.path != null) {
            Files.writeString(out.path, report.json().get());
        }
    }
}
