package dev.highlander.bench.shards.faults;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.ring.SlotSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Injects the selected faults sequentially into one set of shard workers, while objects are continuously updated. */
public final class ShardFaultSuite {
    private static final Duration PROCESSING_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int FEW = 2;

    private final ShardFaultOptions options;
    private final Path folder;
    private final TimeSource time;
    private final Consumer<String> progress;
    private int named;

    /**
     * Creates the suite.
     *
     * @param folder the log directory
     * @param progress receives progress messages
     */
    public ShardFaultSuite(ShardFaultOptions options, Path folder, TimeSource time, Consumer<String> progress) {
        this.options = options;
        this.folder = folder;
        this.time = time;
        this.progress = progress;
    }

    /**
     * Runs the suite.
     *
     * @throws ElectionException if a process exits unexpectedly or a wait times out
     */
    public ShardFaultReport run() throws ElectionException, IOException, InterruptedException {
        List<ShardFaultReport.Row> rows = new ArrayList<>();
        try (Receiver receiver = new Receiver(time);
                ShardProcesses processes = new ShardProcesses(folder, options.lease(), receiver.url(), time);
                ObjectUpdater changes = ObjectUpdater.begin(processes.client(), receiver, options)) {
            progress.accept("starting a manager and " + FEW + " workers");
            processes.nextManager();
            for (int i = 0; i < FEW; i++) {
                join(processes);
            }
            processes.awaitSettled(FEW);
            printOwners(processes);
            awaitDone(receiver);
            receiver.take();
            for (ShardFault fault : options.faults()) {
                progress.accept(fault.title());
                rows.add(row(fault, processes, receiver));
            }
            changes.requireHealthy();
        }
        return new ShardFaultReport(rows);
    }

    private void printOwners(ShardProcesses processes) {
        progress.accept(processes.client().resources(ShardInstance.class).inNamespace("default").list().getItems()
                .stream()
                .map(shard -> shard.getMetadata().getName() + " owns " + SlotSet.of(shard.getSpec().hashRanges()).size()
                        + " slots")
                .collect(Collectors.joining(", ", "  ", "")));
    }

    private String join(ShardProcesses processes) throws IOException {
        String name = "worker-" + named++;
        processes.join(name);
        return name;
    }

    private ShardFaultReport.Row row(ShardFault fault, ShardProcesses processes, Receiver receiver)
            throws ElectionException, IOException, InterruptedException {
        int workers = inject(fault, processes, receiver);
        Duration settled = processes.awaitSettled(workers);
        printOwners(processes);
        List<String> violations = new ArrayList<>(awaitDone(receiver));
        if (fault == ShardFault.PAUSE) {
            violations.addAll(receiver.lateRequest.replay(processes.workers().getFirst(), progress));
        }
        Receiver.Tally tally = receiver.take();
        violations.addAll(tally.doubles());
        return new ShardFaultReport.Row(fault, settled, tally.effects(), tally.again(), tally.refused(),
                Duration.ofNanos(tally.longest()), violations);
    }

    /** Waits until all updates so far are processed. Returns a violation for each that is not. */
    private List<String> awaitDone(Receiver receiver) throws InterruptedException {
        List<String> open = List.copyOf(receiver.open());
        long begin = time.nanos();
        while (time.since(begin).compareTo(PROCESSING_TIMEOUT) < 0) {
            open = open.stream().filter(receiver.open()::contains).toList();
            if (open.isEmpty()) {
                return List.of();
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return open.stream().map(object -> object + " was changed but not processed").toList();
    }

    /** Injects a fault, and returns the number of workers afterwards. */
    private int inject(ShardFault fault, ShardProcesses processes, Receiver receiver)
            throws ElectionException, IOException, InterruptedException {
        String first = processes.workers().getFirst();
        return switch (fault) {
            case KILL -> {
                processes.restart(first);
                yield processes.workers().size();
            }
            case PAUSE -> {
                Child worker = processes.worker(first);
                receiver.paused(first);
                worker.signal(Child.Signal.STOP);
                processes.await(first + " has lost its keys", owns(first).negate());
                Thread.sleep(options.lease().multipliedBy(3).dividedBy(2));
                printOwners(processes);
                progress.accept("  " + first + " resumes");
                worker.signal(Child.Signal.CONT);
                yield processes.workers().size();
            }
            case DRAIN -> {
                processes.drain(first, true);
                processes.await(first + " owns nothing", owns(first).negate());
                processes.drain(first, false);
                yield processes.workers().size();
            }
            case SCALE -> {
                while (processes.workers().size() < options.most()) {
                    join(processes);
                }
                processes.awaitSettled(options.most());
                List<String> leaving = processes.workers().subList(0, options.most() - FEW - 1);
                for (String worker : leaving) {
                    processes.leave(worker);
                }
                for (String worker : leaving) {
                    processes.awaitGone(worker);
                }
                yield processes.workers().size();
            }
            case MANAGER_PLANNING -> killManager(processes, any(this::isNewest));
            case MANAGER_PREPARATION -> killManager(processes,
                    any(shard -> !shard.getSpec().arriving().isEmpty()));
            case MANAGER_TRANSFER -> killManager(processes, any(shard -> !shard.getSpec().leaving().isEmpty()));
            case MANAGER_VERIFICATION -> killManager(processes, newestOwns());
            case MANAGER_CLEANUP -> killManager(processes, newestOwns()
                    .and(any(shard -> !shard.getSpec().leaving().isEmpty()).negate()));
        };
    }

    /**
     * Adds a worker, and kills the manager at the given step of the move. A new manager finishes it, and the worker
     * then leaves.
     */
    private int killManager(ShardProcesses processes, Predicate<List<ShardInstance>> step)
            throws ElectionException, IOException, InterruptedException {
        String joined = join(processes);
        processes.await("the move reaches the step for killing the manager", step);
        processes.killManager();
        processes.nextManager();
        processes.awaitSettled(processes.workers().size());
        printOwners(processes);
        processes.leave(joined);
        processes.awaitGone(joined);
        return processes.workers().size();
    }

    private static Predicate<List<ShardInstance>> any(Predicate<ShardInstance> one) {
        return shards -> shards.stream().anyMatch(one);
    }

    private static Predicate<List<ShardInstance>> owns(String worker) {
        return any(shard -> shard.getMetadata().getName().equals(worker) && !shard.getSpec().hashRanges().isEmpty());
    }

    private boolean isNewest(ShardInstance shard) {
        return shard.getMetadata().getName().equals("worker-" + (named - 1));
    }

    private Predicate<List<ShardInstance>> newestOwns() {
        return any(shard -> isNewest(shard) && !shard.getSpec().hashRanges().isEmpty());
    }
}
