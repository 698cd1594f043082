package dev.highlander.bench.raft.faults;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.bench.raft.node.RaftProcess;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testkit.history.EndState;
import dev.highlander.testkit.history.History;
import dev.highlander.testkit.history.HistoryCheck;
import dev.highlander.testkit.history.HistoryLines;
import dev.highlander.testkit.history.Operation;
import dev.highlander.testkit.history.Outcome;
import dev.highlander.testkit.history.Reign;
import dev.highlander.testkit.history.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Injects one fault repeatedly into a group. Each run:
 * <ol>
 * <li>Runs the clients on new keys for a random 0.5 to 1.5 s.
 * <li>Injects the fault, and keeps it until the takeover if one is expected.
 * <li>Heals the fault, waits until all nodes accept writes, and allows time for stale actions by recovered nodes.
 * <li>Stops the clients, reads each node's final state, and checks the history.
 * </ol>
 */
final class RaftFaultTrial {
    private static final Duration WARM_UP = Duration.ofMillis(500);
    private static final Duration WARM_UP_SPREAD = Duration.ofSeconds(1);
    private static final Duration AFTERMATH = Duration.ofMillis(700);
    /** The minimum duration of a leader's pause or partition, in lease TTLs. */
    private static final int LEASES = 3;
    private static final Duration OUTAGE = Duration.ofSeconds(3);
    private static final Duration AWAY = Duration.ofSeconds(1);

    private static final int STALLS = 10;
    private static final Duration STALL = Duration.ofMillis(300);
    private static final Duration FLOW = Duration.ofMillis(100);
    /**
     * The process pause that substitutes for a disk stall. It is shorter, because a paused process cannot even send
     * heartbeats.
     */
    private static final Duration SHORT_STALL = Duration.ofMillis(120);

    private static final int LAGGING_LEASES = 6;
    private static final int TRANSFERS = 4;
    private static final int JUMPS = 8;
    private static final List<Integer> SIZES = List.of(3, 5, 3);
    private static final Duration IMPERSONATED = Duration.ofSeconds(3);
    private static final Duration BETWEEN = Duration.ofMillis(300);
    private static final double SLOW = 0.995;
    private static final double FAST = 1.005;

    private final RaftFault fault;
    private final FaultGroup group;
    private final Path folder;
    private final TimeSource time;
    private final SplittableRandom random;
    private @Nullable String how;

    /**
     * Creates a trial.
     *
     * @param folder the directory for the histories of failed runs
     */
    RaftFaultTrial(RaftFault fault, FaultGroup group, Path folder, TimeSource time, SplittableRandom random) {
        this.fault = fault;
        this.group = group;
        this.folder = folder;
        this.time = time;
        this.random = random;
    }

    /**
     * Performs one run.
     *
     * @param number the run's number, unique within this group
     * @throws ElectionException if a node fails unexpectedly, which makes the run inconclusive
     */
    RaftFaultRun run(int number) throws ElectionException, IOException, InterruptedException {
        String prefix = fault.id() + "/" + number + "/";
        how = null;
        group.awaitOwner();
        long started = time.nanos();
        long began;
        long ended;
        boolean reached;
        boolean goesOn;
        ClientLoad load = ClientLoad.start(group, prefix, time, random.split());
        try (load) {
            Waiting.pause(time, WARM_UP.plusNanos(random.nextLong(WARM_UP_SPREAD.toNanos())));
            String leader = group.awaitOwner();
            began = time.nanos();
            reached = inject(number, leader, load);
            group.heal();
            goesOn = group.awaitRecovery("whole/" + number);
            if (fault.outcome() == RaftFault.Outcome.KEPT) {
                reached &= !group.anyGain(began);
            }
            Waiting.pause(time, AFTERMATH);
            ended = time.nanos();
        }
        List<Operation> operations = load.operations();
        setClocksRight();
        List<EndState> ends = goesOn ? group.ends(prefix) : List.of();
        List<Reign> reigns = group.reigns().stream().filter(reign -> reign.until() - started >= 0).toList();
        History history = new History(operations, reigns, group.leads(), ends);
        List<Violation> violations = HistoryCheck.of(history);
        if (!violations.isEmpty() || !reached || !goesOn) {
            keep(number, history);
        }
        int unknown = (int) operations.stream().filter(operation -> operation.outcome() instanceof Outcome.Unknown)
                .count();
        return new RaftFaultRun(operations.size(), unknown, Gaps.withoutWrites(operations, began, ended),
                Gaps.withoutOwner(reigns, began, ended), reached, goesOn, violations, how);
    }

    private void keep(int number, History history) throws IOException {
        Files.write(folder.resolve("history-" + fault.id() + "-" + number + ".jsonl"), HistoryLines.of(history));
    }

    /**
     * Injects the fault, and returns whether the expected outcome occurred. The caller heals whatever is still broken.
     */
    private boolean inject(int number, String leader, ClientLoad load)
            throws ElectionException, IOException, InterruptedException {
        List<String> others = group.others(leader);
        String follower = others.isEmpty() ? leader : others.get(random.nextInt(others.size()));
        return switch (fault) {
            case KILL_LEADER -> killed(List.of(leader), leader, load);
            case MINORITY -> killed(List.of(leader, follower), leader, load);
            case KILL_FOLLOWER -> {
                group.kill(List.of(follower));
                Waiting.pause(time, AWAY);
                yield true;
            }
            case PAUSE_LEADER -> paused(leader, load);
            case CUT_LEADER -> cut(leader, others, true, true, load);
            case CUT_LEADER_OUT -> cut(leader, others, true, false, load);
            case CUT_LEADER_IN -> cut(leader, others, false, true, load);
            case DRIFT -> drifting(leader, load);
            case MAJORITY -> outage(List.of(leader, follower), load);
            case SLOW_DISK -> stalls(leader);
            case HUNG_DISK -> hung(leader, load);
            case LAGGING_DISK -> lagging(leader, load);
            case LAGGING_DISKS -> allLagging();
            case ROLLING -> rolling();
            case CRASH_ALL, CRASH_ALL_MEMORY -> {
                group.kill(group.ids());
                yield true;
            }
            case TRANSFER -> transfers();
            case SCALE -> scaled();
            case FOREIGN -> impersonated(follower);
            case WALL_CLOCK -> jumps();
            case FULL_DISK, FAILING_WRITE, TORN_TAIL ->
                new DiskFaults(fault, group, load, time, random).run(number, leader);
        };
    }

    /** Waits until another node has acquired the lease and new writes succeed. Returns false on a timeout. */
    private boolean takenOver(long since, String from, ClientLoad load) throws ElectionException, InterruptedException {
        if (!group.awaitGain(since, from, FaultGroup.TIMEOUT)) {
            return false;
        }
        long gained = time.nanos();
        return Waiting.until(time, FaultGroup.TIMEOUT, () -> load.hasAccepted(gained, from));
    }

    private boolean killed(List<String> victims, String leader, ClientLoad load)
            throws ElectionException, InterruptedException {
        long began = time.nanos();
        group.kill(victims);
        return takenOver(began, leader, load);
    }

    private boolean paused(String leader, ClientLoad load) throws ElectionException, IOException, InterruptedException {
        long began = time.nanos();
        group.freeze(leader);
        boolean taken = takenOver(began, leader, load);
        Waiting.pause(time, group.lease().multipliedBy(LEASES).minus(time.since(began)));
        return taken;
    }

    private boolean cut(String leader, List<String> others, boolean sends, boolean hears, ClientLoad load)
            throws ElectionException, IOException, InterruptedException {
        long began = time.nanos();
        for (String other : others) {
            if (sends) {
                group.network().cut(leader, other);
            }
            if (hears) {
                group.network().cut(other, leader);
            }
        }
        boolean taken = takenOver(began, leader, load);
        Waiting.pause(time, group.lease().multipliedBy(LEASES).minus(time.since(began)));
        return taken;
    }

    private boolean drifting(String leader, ClientLoad load)
            throws ElectionException, IOException, InterruptedException {
        for (RaftProcess node : group.running()) {
            node.await(node.clock(Duration.ZERO, node.id().equals(leader) ? SLOW : FAST));
        }
        Waiting.pause(time, group.lease().multipliedBy(LEASES));
        String now = group.awaitOwner();
        if (!now.equals(leader)) {
            how = "the leader had changed before it was cut off";
        }
        return cut(now, group.others(now), true, true, load);
    }

    private boolean outage(List<String> victims, ClientLoad load) throws ElectionException, InterruptedException {
        group.kill(victims);
        long gone = time.nanos();
        Waiting.pause(time, OUTAGE);
        return !load.hasAccepted(gone, "");
    }

    private boolean stalls(String leader) throws ElectionException, IOException, InterruptedException {
        StallingDisk disk = group.disk(leader).orElse(null);
        for (int i = 0; i < STALLS; i++) {
            if (disk == null) {
                group.freeze(leader);
                Waiting.pause(time, SHORT_STALL);
                group.thaw(leader);
            } else {
                disk.stall();
                Waiting.pause(time, STALL);
                disk.thaw();
            }
            Waiting.pause(time, FLOW);
        }
        how = disk == null
                ? "the process was paused %s times for %s ms, because no disk can be frozen: %s"
                        .formatted(STALLS, SHORT_STALL.toMillis(), group.diskMissing())
                : "ext4 in a file, frozen (fsfreeze) %s times for %s ms".formatted(STALLS, STALL.toMillis());
        return true;
    }

    private boolean hung(String leader, ClientLoad load) throws ElectionException, IOException, InterruptedException {
        long began = time.nanos();
        group.disk(leader).orElseThrow().stall();
        boolean taken = takenOver(began, leader, load);
        how = String.format(Locale.ROOT, "frozen for %.1f lease TTLs, until the takeover",
                (double) time.since(began).toNanos() / group.lease().toNanos());
        return taken;
    }

    private boolean lagging(String leader, ClientLoad load)
            throws ElectionException, IOException, InterruptedException {
        long began = time.nanos();
        slowDown(List.of(leader));
        return takenOver(began, leader, load);
    }

    private boolean allLagging() throws IOException, InterruptedException {
        int before = group.leads().size();
        slowDown(group.ids());
        int elections = group.leads().size() - before;
        how = elections + " elections in " + LAGGING_LEASES + " lease TTLs";
        return elections <= 1;
    }

    private void slowDown(List<String> victims) throws IOException, InterruptedException {
        List<StallingDisk> disks = victims.stream().map(id -> group.disk(id).orElseThrow()).toList();
        for (int i = 0; i < LAGGING_LEASES; i++) {
            for (StallingDisk disk : disks) {
                disk.stall();
            }
            Waiting.pause(time, group.lease());
            for (StallingDisk disk : disks) {
                disk.thaw();
            }
        }
    }

    private boolean rolling() throws ElectionException, IOException, InterruptedException {
        for (String id : group.ids()) {
            group.incarnation(id).process().snapshot().join();
            group.stop(id);
            group.start(List.of(id));
            if (!group.awaitRecovery("rolling")) {
                return false;
            }
        }
        return true;
    }

    private boolean transfers() throws ElectionException, InterruptedException {
        int done = 0;
        for (int i = 0; i < TRANSFERS; i++) {
            String from = group.awaitOwner();
            List<String> others = group.others(from);
            String to = others.get(random.nextInt(others.size()));
            done += group.incarnation(from).process().transfer(to).join().done() ? 1 : 0;
            Waiting.pause(time, BETWEEN);
        }
        if (done < TRANSFERS) {
            how = "%s of %s transfers succeeded".formatted(done, TRANSFERS);
        }
        return true;
    }

    private boolean scaled() throws ElectionException, IOException, InterruptedException {
        for (int count : SIZES) {
            if (!group.scale(count)) {
                how = "the group did not reach " + count + " voters";
                return false;
            }
            Waiting.pause(time, BETWEEN);
        }
        return true;
    }

    private boolean impersonated(String follower) throws ElectionException, IOException, InterruptedException {
        group.kill(List.of(follower));
        group.impersonate(follower);
        Waiting.pause(time, IMPERSONATED);
        boolean alone = group.stopImpostor();
        if (!alone) {
            how = "a node with a certificate from an untrusted CA was accepted";
        }
        return alone;
    }

    private boolean jumps() throws ElectionException, InterruptedException {
        List<String> ids = group.ids();
        for (int i = 0; i < JUMPS; i++) {
            RaftProcess node = group.incarnation(ids.get(random.nextInt(ids.size()))).process();
            Duration shift = Duration.ofMillis(
                    random.nextLong(-Duration.ofDays(1).toMillis(), Duration.ofDays(1).toMillis()));
            node.await(node.clock(shift, 1));
            Waiting.pause(time, BETWEEN);
        }
        return true;
    }

    private void setClocksRight() throws ElectionException, InterruptedException {
        for (RaftProcess node : group.running()) {
            node.await(node.clock(Duration.ZERO, 1));
        }
    }
}
