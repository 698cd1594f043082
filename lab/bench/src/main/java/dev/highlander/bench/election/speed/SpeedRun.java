package dev.highlander.bench.election.speed;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.election.Arena;
import dev.highlander.bench.election.ContenderOptions;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.OpenedStore;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.WitnessProcess;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.bench.election.server.SomebodysServer;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.election.server.StoreServer;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the election benchmark on one store after another. Highlander's rounds alternate with those of the compared
 * library, so that background noise affects both equally.
 */
public final class SpeedRun {
    private static final String MEMORY = "memory";
    /**
     * On Kubernetes each renewal is a separate request, so this many leases or more are measured only with sessions.
     */
    private static final int MANY = 1_000;
    /** The attempts at a round whose processes fail. */
    private static final int TRIES = 2;

    private final SpeedOptions options;
    private final @Nullable Path peers;
    private final Path folder;
    private final TimeSource time;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final Machine machine;
    private final Instant began;
    private final long start;
    private final List<LatencyRow> latencies = new CopyOnWriteArrayList<>();
    private final List<GapRow> gaps = new CopyOnWriteArrayList<>();
    private final List<CostRow> costs = new CopyOnWriteArrayList<>();
    private final List<String> settings = new CopyOnWriteArrayList<>();
    private final List<Missing> missing = new CopyOnWriteArrayList<>();

    /**
     * Prepares a run.
     *
     * @param peers the directory of the compared libraries; may be null
     * @param folder the log directory
     * @param clock provides the report's start time
     * @param progress receives progress messages
     */
    public SpeedRun(SpeedOptions options, @Nullable Path peers, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.options = options;
        this.peers = peers;
        this.folder = folder;
        this.time = time;
        this.progress = progress;
        this.random = new SplittableRandom(options.seed());
        this.machine = Machine.look();
        this.began = clock.instant();
        this.start = time.nanos();
    }

    /** Runs the benchmark. If a store fails, the others are still measured. Call it only once. */
    public SpeedReport run(List<SpeedStore> stores) throws IOException, InterruptedException {
        for (SpeedStore store : stores) {
            if (store.isMemory()) {
                memory();
            } else {
                measure(store);
            }
        }
        return report();
    }

    /** The results so far. Thread-safe. */
    public SpeedReport report() {
        return new SpeedReport(began, time.since(start), machine, options, latencies, gaps, costs, settings, missing);
    }

    private boolean wants(Part part) {
        return options.parts().contains(part);
    }

    private void memory() throws IOException, InterruptedException {
        guarded(MEMORY, Part.LATENCY, () -> {
            try (InProcessLeaseStore store = new InProcessLeaseStore(time)) {
                latencies(MEMORY, store);
            }
        });
        guarded(MEMORY, Part.HAND_OVER, () -> {
            try (InProcessLeaseStore store = new InProcessLeaseStore(time)) {
                gaps.add(new GapRow(Part.HAND_OVER, MEMORY, null, Contestant.OURS.name(), true, options.ttl(),
                        new InProcessTrial(store, "speed", time).run(options.handOvers(), options.ttl()),
                        "in one process; from release to gain"));
            }
        });
        for (int count : options.ownerships()) {
            guarded(MEMORY, Part.COST,
                    () -> costs.add(cost(MEMORY, null).run("highlander-speed-", count, false)));
        }
    }

    private void measure(SpeedStore store) throws IOException, InterruptedException {
        progress.accept(store.name() + ": starting");
        try (StoreServer server = store.start(time)) {
            String prefix = "highlander-speed-" + Long.toHexString(random.split().nextLong()) + "-";
            guarded(server.name(), Part.LATENCY, () -> {
                try (OpenedStore opened = server.address().open(options.heldTtl(), time)) {
                    latencies(server.name(), opened.store(), prefix + "step-");
                }
            });
            List<Contestant> contestants = contestants(store, server);
            for (Part part : List.of(Part.HAND_OVER, Part.KILL, Part.PARTITION)) {
                if (wants(part)) {
                    gaps(part, store, server, contestants);
                }
            }
            for (int count : options.ownerships()) {
                if (count < most(store)) {
                    guarded(server.name(), Part.COST, () -> costs.add(cost(server.name(), server.address())
                            .run(prefix + count + "-", count, server instanceof SomebodysServer)));
                }
            }
            guarded(server.name(), Part.SUCCESSION, () -> succession(store, server, prefix + "last-"));
        } catch (NotAvailableException e) {
            miss(store.name(), "all", e, false);
        } catch (ElectionException e) {
            miss(store.name(), "all", e, true);
        }
    }

    private void latencies(String server, LeaseStore store) throws ElectionException, InterruptedException {
        latencies(server, store, "step-");
    }

    private void latencies(String server, LeaseStore store, String prefix)
            throws ElectionException, InterruptedException {
        List<LatencyRow> rows = new LatencyTrial(store, prefix, options.heldTtl(), time).run(server,
                options.operations(),
                options.rounds());
        latencies.addAll(rows);
        rows.forEach(row -> progress
                .accept(String.format(Locale.ROOT, "%s: %s, p50 %.2f ms, p99 %.2f ms", server, row.step(), row.p50(),
                        row.p99())));
    }

    /** The exclusive upper limit on the number of leases measured on a store. */
    private static int most(SpeedStore store) {
        return store.kind() == StoreKind.KUBERNETES ? MANY : Integer.MAX_VALUE;
    }

    private void succession(SpeedStore store, StoreServer server, String prefix)
            throws ElectionException, IOException, InterruptedException {
        int count = options.ownerships().stream().filter(each -> each < most(store)).max(Integer::compare).orElse(1);
        GapRun run = new SuccessionTrial(server.address(), options.heldTtl(), folder, time).run(prefix, count,
                server instanceof SomebodysServer);
        gaps.add(new GapRow(Part.SUCCESSION, server.name(), store.kind(), Contestant.OURS.name(), true,
                options.heldTtl(), List.of(run),
                String.format(Locale.ROOT, "%,d leases of %d s", count, options.heldTtl().toSeconds())));
        progress.accept(String.format(Locale.ROOT, "%s: %,d leases of a killed process %s", server.name(), count,
                run.takeOver().map(gap -> String.format(Locale.ROOT, "taken over in %.1f s", gap.toMillis() / 1e3))
                        .orElse("not taken over")));
    }

    private CostTrial cost(String server, @Nullable StoreAddress address) {
        return new CostTrial(server, address, options, folder, time, progress);
    }

    private List<Contestant> contestants(SpeedStore store, StoreServer server) throws IOException {
        List<Contestant> contestants = new ArrayList<>();
        contestants.add(Contestant.OURS);
        Optional<PeerLibrary> beside = PeerLibrary.on(store.kind());
        if (beside.isEmpty()) {
            return contestants;
        }
        PeerLibrary library = beside.get();
        try {
            if (server.address().socket().isEmpty()) {
                throw new NotAvailableException("set up for a single server only");
            }
            Contestant peer = library.find(peers);
            contestants.add(peer);
            settings.add(peer.name() + ": " + library.settings());
        } catch (NotAvailableException e) {
            miss(server.name(), library.id(), e, false);
        }
        return contestants;
    }

    /** One library's results so far. */
    private record LibraryRuns(Contestant contestant, List<GapRun> found) {}

    private void gaps(Part part, SpeedStore store, StoreServer server, List<Contestant> contestants)
            throws IOException, InterruptedException {
        if (part == Part.PARTITION && server.address().socket().isEmpty()) {
            missing.add(
                    new Missing(server.name(), part.title(), "cannot put a proxy in front of " + server.address(),
                            false));
            return;
        }
        List<LibraryRuns> all = contestants.stream().map(contestant -> new LibraryRuns(contestant, new ArrayList<>()))
                .toList();
        int times = part == Part.HAND_OVER ? options.handOvers() : options.runs();
        for (int round = 1; round <= options.rounds(); round++) {
            for (LibraryRuns library : all) {
                Contestant contestant = library.contestant();
                List<GapRun> found = library.found();
                // Spread the runs over the rounds, so that the last round completes the total.
                int upTo = times * round / options.rounds();
                try {
                    round(part, contestant, server, upTo, found);
                } catch (ElectionException e) {
                    miss(server.name(), part.title() + ", " + contestant.name() + ", after " + found.size() + " runs",
                            e, true);
                }
                progress.accept("%s: %s, %s, round %s of %s: %s".formatted(server.name(), part.title(),
                        contestant.name(), round,
                        options.rounds(), summary(found)));
            }
        }
        all.stream().filter(library -> !library.found().isEmpty())
                .forEach(library -> gaps.add(new GapRow(part, server.name(), store.kind(), library.contestant().name(),
                        library.contestant().ours(), options.ttl(), library.found(), null)));
    }

    private void round(Part part, Contestant contestant, StoreServer server, int upTo, List<GapRun> found)
            throws ElectionException, IOException, InterruptedException {
        int tries = 0;
        while (found.size() < upTo) {
            try (WitnessProcess witness = WitnessProcess.start(contestant.ours(), folder);
                    Arena arena = Arena.open(plan(part, contestant, server, witness), witness, time)) {
                GapTrial trial = new GapTrial(part, arena, witness, time, random);
                boolean usable = true;
                while (usable && found.size() < upTo) {
                    GapRun run = trial.run();
                    found.add(run);
                    // A contender that failed to take over may be stuck, so the next run starts new ones.
                    usable = run.takeOver().isPresent();
                }
            } catch (ElectionException e) {
                progress.accept(server.name() + ": " + part.title() + ", " + contestant.name() + ": " + e.getMessage());
                if (++tries >= TRIES) {
                    throw e;
                }
            }
        }
    }

    private Arena.Plan plan(Part part, Contestant contestant, StoreServer server, WitnessProcess witness) {
        LeaseName lease = LeaseName.of("highlander-speed-" + Long.toHexString(random.split().nextLong()));
        ContenderOptions contenders = new ContenderOptions(lease, "a", options.ttl(), witness.port(), contestant.ours(),
                SpeedOptions.EFFECT_EVERY, Duration.ZERO, contestant.ours() ? SpeedOptions.WARM_UP : 0);
        return new Arena.Plan(server.address(), part == Part.PARTITION, contenders, List.of(), folder,
                contestant.program());
    }

    private static String summary(List<GapRun> runs) {
        return runs.isEmpty()
                ? "nothing"
                : runs.stream().flatMap(run -> run.idle().stream())
                        .map(gap -> String.format(Locale.ROOT, "%.0f", gap.toNanos() / 1e6)).toList()
                        + " ms without an effect";
    }

    /** One measurement. */
    private interface Step {
        void take() throws ElectionException, IOException, InterruptedException;
    }

    private void guarded(String server, Part part, Step step) throws IOException, InterruptedException {
        if (!wants(part)) {
            return;
        }
        try {
            step.take();
        } catch (ElectionException e) {
            miss(server, part.title(), e, true);
        }
    }

    private void miss(String store, String what, Exception e, boolean failed) {
        String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        progress.accept(store + ": " + what + " not measured: " + e.getMessage());
        missing.add(new Missing(store, what, why, failed));
    }
}
