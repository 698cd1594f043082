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

/** Does one fault after the other to the same workers, while objects change all the time. */
public final class ShardFaultSuite {
    private static final Duration LONGEST_WAY = Duration.ofMinutes(2);
    private static final Duration LOOK = Duration.ofMillis(20);
    private static final int FEW = 2;

    private final ShardFaultOptions options;
    private final Path folder;
    private final TimeSource time;
    private final Consumer<String> progress;
    private int named;

    /**
     * A run.
     *
     * @param folder where processes log
     * @param progress told in a line what happens
     */
    public ShardFaultSuite(ShardFaultOptions options, Path folder, TimeSource time, Consumer<String> progress) {
        this.options = options;
        this.folder = folder;
        this.time = time;
        this.progress = progress;
    }

    /**
     * Runs it.
     *
     * @throws ElectionException a process did not do its part
     */
    public ShardFaultReport run() throws ElectionException, IOException, InterruptedException {
        List<ShardFaultReport.Row> rows = new ArrayList<>();
        try (Receiver receiver = new Receiver(time);
                Party party = new Party(folder, options.lease(), receiver.url(), time);
                Changes changes = Changes.begin(party.client(), receiver, options)) {
            progress.accept("starting a manager and " + FEW + " workers");
            party.nextManager();
            for (int i = 0; i < FEW; i++) {
                join(party);
            }
            party.awaitSettled(FEW);
            tellOwners(party);
            awaitDone(receiver);
            receiver.take();
            for (ShardFault fault : options.faults()) {
                progress.accept(fault.title());
                rows.add(row(fault, party, receiver));
            }
            changes.requireHealthy();
        }
        return new ShardFaultReport(rows);
    }

    private void tellOwners(Party party) {
        progress.accept(party.client().resources(ShardInstance.class).inNamespace("default").list().getItems().stream()
                .map(shard -> shard.getMetadata().getName() + " owns " + SlotSet.of(shard.getSpec().hashRanges()).size()
                        + " slots")
                .collect(Collectors.joining(", ", "  ", "")));
    }

    private String join(Party party) throws IOException {
        String name = "worker-" + named++;
        party.join(name);
        return name;
    }

    private ShardFaultReport.Row row(ShardFault fault, Party party, Receiver receiver)
            throws ElectionException, IOException, InterruptedException {
        int workers = happen(fault, party, receiver);
        Duration settled = party.awaitSettled(workers);
        tellOwners(party);
        List<String> violations = new ArrayList<>(awaitDone(receiver));
        if (fault == ShardFault.PAUSE) {
            violations.addAll(receiver.lateRequest.replay(party.workers().getFirst(), progress));
        }
        Receiver.Tally tally = receiver.take();
        violations.addAll(tally.doubles());
        return new ShardFaultReport.Row(fault, settled, tally.effects(), tally.again(), tally.refused(),
                Duration.ofNanos(tally.longest()), violations);
    }

    /** Waits until all that had been changed by now is done; returns what was forgotten. */
    private List<String> awaitDone(Receiver receiver) throws InterruptedException {
        List<String> open = List.copyOf(receiver.open());
        long begin = time.nanos();
        while (time.since(begin).compareTo(LONGEST_WAY) < 0) {
            open = open.stream().filter(receiver.open()::contains).toList();
            if (open.isEmpty()) {
                return List.of();
            }
            Thread.sleep(LOOK);
        }
        return open.stream().map(object -> object + " was changed and is not worked on").toList();
    }

    /** Returns how many workers there are afterwards. */
    private int happen(ShardFault fault, Party party, Receiver receiver)
            throws ElectionException, IOException, InterruptedException {
        String first = party.workers().getFirst();
        return switch (fault) {
            case KILL -> {
                party.restart(first);
                yield party.workers().size();
            }
            case PAUSE -> {
                Child worker = party.worker(first);
                receiver.paused(first);
                worker.signal(Child.Signal.STOP);
                party.await(first + " has lost its keys", owns(first).negate());
                Thread.sleep(options.lease().multipliedBy(3).dividedBy(2));
                tellOwners(party);
                progress.accept("  " + first + " resumes");
                worker.signal(Child.Signal.CONT);
                yield party.workers().size();
            }
            case DRAIN -> {
                party.drain(first, true);
                party.await(first + " owns nothing", owns(first).negate());
                party.drain(first, false);
                yield party.workers().size();
            }
            case SCALE -> {
                while (party.workers().size() < options.most()) {
                    join(party);
                }
                party.awaitSettled(options.most());
                List<String> leaving = party.workers().subList(0, options.most() - FEW - 1);
                for (String worker : leaving) {
                    party.leave(worker);
                }
                for (String worker : leaving) {
                    party.awaitGone(worker);
                }
                yield party.workers().size();
            }
            case MANAGER_PLANNING -> killManager(party, any(this::isNewest));
            case MANAGER_PREPARATION -> killManager(party,
                    any(shard -> !shard.getSpec().arriving().isEmpty()));
            case MANAGER_TRANSFER -> killManager(party, any(shard -> !shard.getSpec().leaving().isEmpty()));
            case MANAGER_VERIFICATION -> killManager(party, newestOwns());
            case MANAGER_CLEANUP -> killManager(party, newestOwns()
                    .and(any(shard -> !shard.getSpec().leaving().isEmpty()).negate()));
        };
    }

    /** A worker joins, and its manager dies on the way; another comes, and then the worker leaves again. */
    private int killManager(Party party, Predicate<List<ShardInstance>> step)
            throws ElectionException, IOException, InterruptedException {
        String joined = join(party);
        party.await("the step in which the manager is to die", step);
        party.killManager();
        party.nextManager();
        party.awaitSettled(party.workers().size());
        tellOwners(party);
        party.leave(joined);
        party.awaitGone(joined);
        return party.workers().size();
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
