package dev.highlander.sharding.simulator;

import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.manager.Shard;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * One seeded simulation of the shard protocol. During the fault phase, workers join, leave, crash, pause and are
 * partitioned, managers are replaced without always noticing, and writes and responses arrive late. Once the faults stop,
 * every slot must soon have exactly one stable owner. Then one worker joins and one leaves, with close to the minimal
 * number of moves.
 *
 * <p>Tasks are slow, fail or kill their worker. The last moves check
 * that a slow task delays only its slot, and is interrupted when its lease ends.
 */
public final class ShardSimulation {
    private static final int MOST_WORKERS = 8;
    /** The allowed ratio of actual to minimal moves. */
    private static final double MOST_MOVES = 1.1;

    private final EventQueue events = new EventQueue(this::check);
    private final SimulatedApiServer server = new SimulatedApiServer();
    private final List<SimulatedWorker> workers = new ArrayList<>();
    private final List<SimulatedManager> managers = new ArrayList<>();
    private final InvariantChecker checker = new InvariantChecker(events, workers);
    private final ShardConfigSpec config;
    private final Random chance;
    private final Mistake mistake;
    private int named;
    private int pods;
    private boolean calm;

    /**
     * The result of a run.
     *
     * @param violations the violated invariants, each with its time; must be empty
     * @param effects the number of side effects that reached the fenced resource
     * @param refused how many of those were rejected for a stale epoch
     * @param recovered the time from the last fault until all slots were owned again
     * @param writes the writes to ShardInstances by managers and workers
     */
    public record Result(long seed, List<String> violations, long effects, long refused, Duration recovered,
            long writes) {}

    private ShardSimulation(long seed, ShardConfigSpec config, Mistake mistake) {
        this.mistake = mistake;
        this.chance = new Random(seed);
        this.config = config;
    }

    /**
     * Runs a simulation.
     *
     * @param seed determines the run completely
     * @param trouble the length of the fault phase, in virtual time
     */
    public static Result run(long seed, ShardConfigSpec config, Duration trouble) {
        return run(seed, config, trouble, Mistake.NONE);
    }

    static Result run(long seed, ShardConfigSpec config, Duration trouble, Mistake mistake) {
        ShardSimulation simulation = new ShardSimulation(seed, config, mistake);
        simulation.begin();
        simulation.pass(trouble);
        return simulation.settle(seed);
    }

    private void begin() {
        managers.add(new SimulatedManager(events, server, chance, config));
        for (int i = 0; i < 3; i++) {
            join();
        }
        disturb();
    }

    private void pass(Duration length) {
        events.runUntil(events.now() + length.toNanos());
    }

    private void check() {
        checker.look();
    }

    private void join() {
        start("shard-" + named++, "pod-" + ++pods);
    }

    private void start(String name, String pod) {
        SimulatedWorker worker = new SimulatedWorker(events, server, chance, checker, name, pod,
                config.healthCheckInterval(), mistake);
        worker.machine.stray(50);
        workers.add(worker);
    }

    private SimulatedWorker any() {
        return workers.get(chance.nextInt(workers.size()));
    }

    private Duration upTo(Duration most) {
        return Duration.ofNanos(chance.nextLong(most.toNanos()));
    }

    /** Injects a random fault and schedules the next. */
    private void disturb() {
        if (calm) {
            return;
        }
        workers.removeIf(worker -> worker.machine.isDead());
        Duration lease = config.healthCheckInterval();
        switch (workers.isEmpty() ? 0 : chance.nextInt(16)) {
            case 0, 1 -> {
                if (workers.size() < MOST_WORKERS) {
                    join();
                }
            }
            case 2 -> any().end();
            case 3 -> any().machine.die();
            case 4 -> restart(any());
            case 5, 6 -> any().machine.pause(upTo(lease.multipliedBy(3)));
            case 7 -> cut(any().machine, upTo(lease.multipliedBy(2)), () -> {});
            case 8 -> {
                SimulatedManager manager = managers.getLast();
                if (chance.nextBoolean()) {
                    manager.machine.pause(upTo(lease));
                } else {
                    cut(manager.machine, upTo(lease), manager::catchUp);
                }
            }
            case 9, 10, 11 -> {
                SimulatedWorker slow = any();
                slow.machine.run(() -> slow.runSlowTask(upTo(lease.multipliedBy(2))));
            }
            case 12 -> {
                SimulatedWorker doomed = any();
                doomed.machine.run(doomed::runFatalTask);
            }
            case 13 -> any().machine.delayNextResponse(upTo(lease.multipliedBy(2)));
            case 14 -> managers.getLast().machine.delayNextResponse(upTo(lease));
            default -> replaceManager();
        }
        events.after(upTo(lease.dividedBy(2)), this::disturb);
    }

    private void cut(SimulatedMachine machine, Duration length, Runnable afterwards) {
        machine.cut(true);
        events.after(length, () -> {
            machine.cut(false);
            afterwards.run();
        });
    }

    /** Restarts a worker in the same pod, or in a new pod while the old process keeps running. */
    private void restart(SimulatedWorker worker) {
        boolean inPlace = chance.nextBoolean();
        if (inPlace) {
            worker.machine.die();
        }
        start(worker.name, inPlace ? worker.pod : "pod-" + ++pods);
    }

    /** Starts a new manager. The old one notices late or never. */
    private void replaceManager() {
        SimulatedManager old = managers.getLast();
        if (chance.nextBoolean()) {
            events.after(upTo(config.healthCheckInterval()), old::retire);
        }
        SimulatedManager next = new SimulatedManager(events, server, chance, config);
        next.machine.stray(50);
        managers.add(next);
    }

    /** Stops the faults, and checks that the assignment converges and stays stable. */
    private Result settle(long seed) {
        calm = true;
        workers.forEach(worker -> worker.machine.endDelays());
        managers.forEach(manager -> manager.machine.endDelays());
        workers.removeIf(worker -> worker.machine.isDead());
        if (workers.stream().filter(this::isUnrivalled).allMatch(SimulatedWorker::isEnding)) {
            join();
        }
        long begin = events.now();
        Duration bound = config.healthCheckInterval().multipliedBy(8);
        Duration recovered = bound;
        while (events.now() - begin < bound.toNanos()) {
            pass(Duration.ofMillis(100));
            if (checker.served().equals(SlotSet.ALL)) {
                recovered = Duration.ofNanos(events.now() - begin);
                break;
            }
        }
        if (recovered.equals(bound)) {
            checker.violate("only " + checker.served() + " are served " + bound + " after all went well; "
                    + managers.getLast().shards());
        }
        // Load balancing moves a tenth of the ring per round, which takes one lease to measure and up to two to
        // prepare.
        boolean inRounds = config.loadBalanceStrategy() == LoadBalanceStrategy.LEAST_LOADED;
        pass(config.healthCheckInterval().multipliedBy(inRounds ? 30 : 6));
        List<Long> epochs = epochs();
        pass(config.healthCheckInterval().multipliedBy(4));
        if (!epochs.equals(epochs())) {
            checker.violate("keys move still, long after all went well: " + epochs + " " + epochs());
        }
        List<Shard> moving = managers.getLast().shards().stream().filter(Shard::isMoving).toList();
        if (!moving.isEmpty()) {
            checker.violate("hand-overs do not end: " + moving);
        }
        joinAndLeave();
        leaveWithSlowTask();
        loseLeaseDuringSlowResponse();
        return new Result(seed, checker.violations(), checker.effects(), checker.refused(), recovered,
                server.revision());
    }

    /** Checks that a join or a leave moves little more than that worker's own slots. */
    private void joinAndLeave() {
        join();
        long moves = movesUntilRest();
        judge("joins", moves, workers.getLast().tenure.owned().size());

        // Skip workers whose shard has another candidate: that would be both a leave and a join.
        SimulatedWorker eldest = workers.stream().filter(InvariantChecker::acts)
                .filter(this::isUnrivalled)
                .findFirst().orElseThrow();
        int had = eldest.tenure.owned().size();
        eldest.end();
        judge("leaves", movesUntilRest(), had);
    }

    /** All slots but the slow task's must be served long before it ends, and that one afterwards. */
    private void leaveWithSlowTask() {
        join();
        SimulatedWorker leaver = workers.getLast();
        workers.forEach(worker -> worker.machine.endDelays());
        Duration enough = config.healthCheckInterval().multipliedBy(4);
        pass(enough);
        SlotSet slow = SlotSet.of(leaver.tenure.owned().stream().limit(1));
        slow.forEach(slot -> leaver.run(slot, enough.plus(config.healthCheckInterval()), () -> {}));
        leaver.end();
        pass(enough);
        if (slow.isEmpty() || !checker.served().equals(SlotSet.ALL.minus(slow))) {
            checker.violate(
                    "a slow task in " + slow + " pauses " + SlotSet.ALL.minus(checker.served()).size() + " slots");
        }
        pass(config.healthCheckInterval().multipliedBy(2));
        if (!checker.served().equals(SlotSet.ALL)) {
            checker.violate("the slot of a slow task does not follow the others");
        }
    }

    /** A worker's slots move while it waits for the response to a heartbeat, and one of them has a task in flight. */
    private void loseLeaseDuringSlowResponse() {
        Duration lease = config.healthCheckInterval();
        join();
        SimulatedWorker slow = workers.getLast();
        slow.machine.endDelays();
        pass(lease.multipliedBy(4));
        slow.runSlowTask(lease.multipliedBy(5));
        slow.machine.delayNextResponse(lease.multipliedBy(4));
        pass(lease.multipliedBy(5));
    }

    /** Whether no other process wants its shard. */
    private boolean isUnrivalled(SimulatedWorker worker) {
        return workers.stream().filter(other -> other.name.equals(worker.name)).count() == 1;
    }

    private long movesUntilRest() {
        long before = checker.moves();
        pass(config.healthCheckInterval().multipliedBy(6));
        return checker.moves() - before;
    }

    private void judge(String change, long moves, int fewest) {
        if (fewest == 0 || moves < fewest || moves > fewest * MOST_MOVES) {
            checker.violate("a worker " + change + " with " + fewest + " slots, and " + moves + " move");
        }
    }

    private List<Long> epochs() {
        return server.list().stream().map(ShardInstance::getSpec).map(spec -> spec.epoch()).toList();
    }
}
