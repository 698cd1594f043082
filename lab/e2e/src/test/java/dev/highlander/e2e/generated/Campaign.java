package dev.highlander.e2e.generated;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;

/** Runs the cases of some seeds, {@link Phase} by phase. Prints each verdict and a summary, which it also saves as {@code generated.txt}. */
public final class Campaign {
    private final Testbed testbed;
    private final Path logs;
    private final List<Report> reports = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    public Campaign(Testbed testbed, Path logs) {
        this.testbed = testbed;
        this.logs = logs;
    }

    /** Runs the cases of these seeds. Returns a description of each case that failed. */
    public List<String> runSeeds(long... seeds) {
        for (Phase phase : Phase.values()) {
            runPhase(phase, LongStream.of(seeds));
        }
        return summarize();
    }

    /** Like {@link #runSeeds}, with consecutive seeds. Each phase starts cases until its share of the time has passed, and finishes them. */
    public List<String> runFor(Duration duration, long firstSeed) {
        for (Phase phase : Phase.values()) {
            long start = System.nanoTime();
            long share = duration.toNanos() / 100 * phase.percentOfTime;
            runPhase(phase, LongStream.iterate(firstSeed, _ -> System.nanoTime() - start < share, seed -> seed + 1));
        }
        return summarize();
    }

    /** The seeds are read lazily, whenever a worker is free. */
    private void runPhase(Phase phase, LongStream seeds) {
        Iterator<Case> cases = seeds.mapToObj(Generator::generate).filter(each -> each.phase() == phase).iterator();
        NodeCut nodeCut = new NodeCut(testbed, phase.casesAtOnce);
        try (ExecutorService workers = Executors
                .newThreadPerTaskExecutor(Thread.ofPlatform().name("generated-", 1).factory())) {
            for (int i = 0; i < phase.casesAtOnce; i++) {
                workers.execute(() -> work(cases, nodeCut));
            }
        }
    }

    private List<String> summarize() {
        String summary = Report
                .summary(
                        reports.stream().sorted(Comparator.comparingLong(report -> report.testCase().seed())).toList());
        System.out.print(summary);
        try {
            Files.writeString(logs.resolve("generated.txt"), summary);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(failures);
    }

    private void work(Iterator<Case> cases, NodeCut nodeCut) {
        try {
            for (Optional<Case> next = nextCase(cases); next.isPresent(); next = nextCase(cases)) {
                run(next.get(), nodeCut);
            }
        } finally {
            nodeCut.leave();
        }
    }

    private synchronized Optional<Case> nextCase(Iterator<Case> cases) {
        return cases.hasNext() ? Optional.of(cases.next()) : Optional.empty();
    }

    private void run(Case testCase, NodeCut nodeCut) {
        Report report;
        try {
            report = new CaseRun(testbed, nodeCut, testCase).run(logs);
        } catch (RuntimeException | AssertionError e) {
            e.printStackTrace(System.out);
            report = new Report(testCase, List.of(), 0, new Verdict(List.of("not run to its end: " + e), List.of()),
                    new Manifest(testCase, "seed-" + testCase.seed(), logs, false).render(new Revision(1, true)), logs);
        }
        reports.add(report);
        System.out.print("\n" + report.details() + "\n");
        if (report.failed()) {
            failures.add("\n" + testCase.describe() + String.join("\n", report.verdict().violations()));
        }
    }
}
