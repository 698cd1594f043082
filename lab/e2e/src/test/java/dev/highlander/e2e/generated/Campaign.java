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

/** Runs the cases of some seeds, three at a time. Prints each verdict and a summary, which it also saves as {@code generated.txt}. */
public final class Campaign {
    private static final int WORKERS = 3;

    private final Testbed testbed;
    private final Path logs;
    /** Guarded by {@code this}. */
    private final Iterator<Long> seeds;
    private final NodeCut nodeCut;
    private final List<Report> reports = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    /** The stream is read lazily, one seed whenever a worker is free. */
    public Campaign(Testbed testbed, Path logs, LongStream seeds) {
        this.testbed = testbed;
        this.logs = logs;
        this.seeds = seeds.iterator();
        this.nodeCut = new NodeCut(testbed, WORKERS);
    }

    /** Consecutive seeds until a time has passed. The cases that are running then are finished. */
    public static LongStream seedsFor(Duration duration, long first) {
        long start = System.nanoTime();
        return LongStream.iterate(first, _ -> System.nanoTime() - start < duration.toNanos(), seed -> seed + 1);
    }

    /** Returns a description of each case that failed. */
    public List<String> run() {
        try (ExecutorService workers = Executors
                .newThreadPerTaskExecutor(Thread.ofPlatform().name("generated-", 1).factory())) {
            for (int i = 0; i < WORKERS; i++) {
                workers.execute(this::work);
            }
        }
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

    private void work() {
        try {
            for (Optional<Case> next = nextCase(); next.isPresent(); next = nextCase()) {
                run(next.get());
            }
        } finally {
            nodeCut.leave();
        }
    }

    private synchronized Optional<Case> nextCase() {
        return seeds.hasNext() ? Optional.of(Generator.generate(seeds.next())) : Optional.empty();
    }

    private void run(Case testCase) {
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
