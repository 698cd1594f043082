package dev.highlander.bench;

import dev.highlander.bench.raft.faults.Isolation;
import dev.highlander.bench.raft.faults.RaftFault;
import dev.highlander.bench.raft.faults.RaftFaultOptions;
import dev.highlander.bench.raft.faults.RaftFaultReport;
import dev.highlander.bench.raft.faults.RaftFaultReportJson;
import dev.highlander.bench.raft.faults.RaftFaultReportTable;
import dev.highlander.bench.raft.faults.RaftFaultSuite;
import dev.highlander.testkit.history.HistoryCheck;
import dev.highlander.testkit.history.HistoryLines;
import dev.highlander.testkit.history.Violation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code bench raft-faults}: injects faults into a real Raft group, and checks the recorded history against its
 * guarantees.
 */
@Command(name = "raft-faults", mixinStandardHelpOptions = true, description = {
    "Injects faults into a group of Raft nodes.",
    "Nodes are separate processes, in network namespaces where that is permitted. While clients write and read, the "
            + "leader is killed, paused, partitioned, and so on. A checker then verifies the history: reads and writes are "
            + "linearizable, a term has one leader, the lease has one owner, and no acknowledged write is lost."}, footer = {
                "", "Examples:",
                "  highlander bench raft-faults                                   all faults, three times each",
                "  highlander bench raft-faults --faults kill-leader --runs 20    one fault, more often",
                "  highlander bench raft-faults --faults cut-leader,cut-leader-in --isolation proxy",
                "  highlander bench raft-faults --out raft-faults.json            also as JSON",
                "  highlander bench raft-faults --check history-majority-1.jsonl  checks a saved history again", "",
                "Exit code 0 if every guarantee held, 1 if one was violated, 2 for a usage error, 3 if every guarantee",
                "held but not everything could be run."})
public final class RaftFaultsCommand implements Callable<Integer> {
    private static final int MOST_RUNS = 10_000;

    @Option(names = "--faults", paramLabel = "FAULT", split = ",", description = "Which faults: kill-leader, pause-leader, kill-follower, cut-leader, cut-leader-out, cut-leader-in, minority, majority, slow-disk, rolling, crash-all, crash-all-memory, transfer, scale, foreign, wall-clock, drift, full-disk, failing-write, torn-tail, hung-disk, lagging-disk, lagging-disks. Default: all.")
    @Nullable
    List<String> faults;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "3", description = "Runs of each fault. Default: ${DEFAULT-VALUE}.")
    int runs;

    @Option(names = "--isolation", paramLabel = "HOW", defaultValue = "auto", description = "How partitions are made: namespaces (Linux, root), proxy, or auto for namespaces where they are permitted. Default: ${DEFAULT-VALUE}.")
    String isolation = "auto";

    @Option(names = "--election", paramLabel = "MILLIS", defaultValue = "150", description = "The minimum election timeout, 50 to 10000; the maximum is twice that, the lease four times. Raise it on a busy machine. Default: ${DEFAULT-VALUE}.")
    int election;

    @Option(names = "--seed", paramLabel = "SEED", defaultValue = "1", description = "The random seed for the timing of faults. Default: ${DEFAULT-VALUE}.")
    long seed;

    @Option(names = "--check", paramLabel = "FILE", description = "Run nothing, check the history in this file.")
    @Nullable
    Path check;

    @Mixin
    ResultFile out = new ResultFile();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        Arguments arguments = new Arguments(spec);
        if (check != null) {
            return check(check, arguments);
        }
        RaftFaultOptions options = options(arguments);
        return new ReportedRun(spec, out).call("highlander-bench-raft-faults-", context -> {
            RaftFaultReport report = new RaftFaultSuite(options, context.folder(), context.time(),
                    InstantSource.system(), context.progress()).run();
            return ReportedRun.Outcome.ofSuite(
                    new ReportedRun.Report(RaftFaultReportTable.of(report),
                            () -> RaftFaultReportJson.of(report)),
                    report.isClean(), report.isComplete());
        });
    }

    private int check(Path file, Arguments arguments) {
        List<Violation> violations;
        try {
            violations = HistoryCheck.of(HistoryLines.parse(Files.readAllLines(file)));
        } catch (IOException | IllegalArgumentException e) {
            throw arguments.usageError("--check " + file + ": expected a history that can be read: " + e.getMessage());
        }
        PrintWriter printer = spec.commandLine().getOut();
        violations.forEach(printer::println);
        printer.println(violations.isEmpty() ? "No violation." : violations.size() + " violations.");
        printer.flush();
        return violations.isEmpty() ? 0 : 1;
    }

    private RaftFaultOptions options(Arguments arguments) {
        arguments.within("--runs", runs, 1, MOST_RUNS);
        Isolation how = Isolation.of(isolation.strip().toLowerCase(Locale.ROOT)).orElseThrow(
                () -> arguments.usageError("--isolation " + isolation + ": expected namespaces, proxy or auto"));
        try {
            return new RaftFaultOptions(
                    arguments.choices("--faults", faults, List.of(RaftFault.values()), RaftFault::id), runs, how,
                    Duration.ofMillis(election), seed);
        } catch (IllegalArgumentException e) {
            throw arguments.usageError("--election " + election + ": expected 50 to 10000");
        }
    }
}
