package dev.highlander.bench.raft.faults;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Runs the selected Raft faults sequentially, each on a new group. */
public final class RaftFaultSuite {
    /** A fault is abandoned after this many runs were inconclusive because a node failed. */
    private static final int TRIES = 2;

    private final RaftFaultOptions options;
    private final Path folder;
    private final TimeSource time;
    private final InstantSource clock;
    private final Consumer<String> progress;

    /**
     * Creates the suite.
     *
     * @param folder the directory for the nodes' logs and the histories of failed runs
     * @param clock provides the report's start time
     * @param progress receives progress messages
     */
    public RaftFaultSuite(RaftFaultOptions options, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.options = options;
        this.folder = folder;
        this.time = time;
        this.clock = clock;
        this.progress = progress;
    }

    /** Runs the suite. */
    public RaftFaultReport run() throws IOException, InterruptedException {
        Machine machine = Machine.look();
        var began = clock.instant();
        long start = time.nanos();
        List<RaftFaultRow> rows = new ArrayList<>();
        for (RaftFault fault : options.faults()) {
            rows.add(run(fault));
        }
        return new RaftFaultReport(began, time.since(start), machine, options, rows);
    }

    private RaftFaultRow run(RaftFault fault) throws IOException, InterruptedException {
        List<RaftFaultRun> runs = new ArrayList<>();
        // Each row has its own seed, so that it can be reproduced on its own.
        SplittableRandom random = new SplittableRandom(options.seed() + 31L * fault.id().hashCode());
        String isolation = "";
        int tries = 0;
        while (runs.size() < options.runs()) {
            Path logs = Files.createDirectories(folder.resolve(fault.id() + "-" + (runs.size() + 1) + "-" + tries));
            try (FaultGroup group = FaultGroup.open(fault, options.isolation(), options.election(), logs, time)) {
                isolation = group.network().name();
                RaftFaultTrial trial = new RaftFaultTrial(fault, group, logs, time, random);
                boolean usable = true;
                while (usable && runs.size() < options.runs()) {
                    RaftFaultRun run = trial.run(runs.size() + 1);
                    runs.add(run);
                    progress.accept(summary(fault, runs.size(), run));
                    // Start a new group after a failure, so that the same violation is not counted twice.
                    usable = run.isClean() && !fault.needsNewGroup();
                }
            } catch (NotAvailableException e) {
                progress.accept(fault.title() + ": not run: " + e.getMessage());
                return new RaftFaultRow(fault, isolation, List.of(), firstLine(e));
            } catch (ElectionException e) {
                progress.accept(fault.title() + ": " + e.getMessage());
                if (++tries >= TRIES) {
                    return new RaftFaultRow(fault, isolation, runs,
                            "after " + runs.size() + " runs: " + firstLine(e));
                }
            }
        }
        return new RaftFaultRow(fault, isolation, runs, null);
    }

    private static String firstLine(Exception e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    private String summary(RaftFault fault, int number, RaftFaultRun run) {
        return String.format(Locale.ROOT,
                "%s, run %d of %d: %,d operations, %,d unknown, %,d violations, no write for %,d ms, no owner for %,d ms%s%s",
                fault.title(), number, options.runs(), run.operations(), run.unknown(),
                run.violations().size(), run.withoutWrites().toMillis(), run.withoutOwner().toMillis(),
                run.reached() ? "" : ", " + fault.outcome().missed(),
                run.goesOn() ? "" : ", " + RaftFault.Outcome.GOES_ON.missed());
    }
}
