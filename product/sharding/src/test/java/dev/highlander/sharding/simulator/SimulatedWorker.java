package dev.highlander.sharding.simulator;

import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.Membership;
import dev.highlander.sharding.worker.Permit;
import dev.highlander.sharding.worker.Tenure;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** A simulated worker that processes random keys. Its side effects may arrive late. */
final class SimulatedWorker {
    private static final Duration AGAIN = Duration.ofMillis(100);
    private static final int BUSY_SLOTS = 64;
    private static final Duration LONGEST_WORK = Duration.ofMillis(900);
    private static final Duration LONGEST_PREPARATION = Duration.ofSeconds(10);
    private static final Duration LATEST_EFFECT = Duration.ofSeconds(30);

    private final EventQueue events;
    private final Random chance;
    private final InvariantChecker checker;
    private final Duration lease;
    private final Mistake mistake;
    final String name;
    final String pod;
    final SimulatedMachine machine;
    final Tenure tenure;
    private final Membership membership;
    /** The tasks in flight, with the holder token under which each started. */
    final Map<Permit, String> working = new HashMap<>();
    /** Those of them that were told to stop. They run on, as a task may that is stuck in a request. */
    final Set<Permit> interrupted = new HashSet<>();
    /** The slots that came marked as recovering. */
    SlotSet inheritedRecovering = SlotSet.NONE;
    private long turnAt = Long.MAX_VALUE;
    private boolean inTurn;
    private boolean ending;

    SimulatedWorker(EventQueue events, SimulatedApiServer server, Random chance, InvariantChecker checker, String name,
            String pod, Duration lease, Mistake mistake) {
        this.lease = lease;
        this.mistake = mistake;
        this.events = events;
        this.chance = chance;
        this.checker = checker;
        this.name = name;
        this.pod = pod;
        this.machine = new SimulatedMachine(events, server, chance, this::hear);
        if (mistake != Mistake.NO_INTERRUPT) {
            machine.onInterrupt(() -> interrupted.addAll(working.keySet()));
        }
        this.tenure = new Tenure("", machine::nanos, () -> turnSoon(Duration.ZERO));
        ShardInstance joining = new ShardInstance();
        joining.setMetadata(new ObjectMetaBuilder().withName(name).build());
        joining.setSpec(ShardInstanceSpec.joining(name, "config"));
        this.membership = new Membership(machine, joining, new Identity("default", "config", name, pod, ""),
                () -> name + "/" + chance.nextInt(1_000_000_000), lease, tenure, new Keys(), machine,
                () -> Instant.EPOCH);
        turnSoon(Duration.ZERO);
        work();
    }

    /** Starts a graceful shutdown. */
    void end() {
        ending = true;
        membership.stop();
    }

    boolean isEnding() {
        return ending;
    }

    private void hear(SimulatedApiServer.Change change) {
        if (change.shard().getMetadata().getName().equals(name)) {
            if (change.gone()) {
                membership.gone(change.shard());
            } else {
                membership.take(change.shard());
            }
            turnSoon(Duration.ZERO);
        }
    }

    private void turnSoon(Duration delay) {
        long at = events.now() + delay.toNanos();
        if (at < turnAt) {
            turnAt = at;
            events.at(at, () -> machine.run(() -> turn(at)));
        }
    }

    private void turn(long due) {
        if (due != turnAt || membership.isFinished()) {
            return; // Superseded by an earlier turn.
        }
        turnAt = Long.MAX_VALUE;
        if (inTurn) {
            turnSoon(AGAIN); // It is waiting for a response.
            return;
        }
        inTurn = true;
        long began = events.now();
        try {
            turnSoon(membership.turn());
            if (mistake == Mistake.LEASE_FROM_THE_RESPONSE && events.now() > began) {
                tenure.promised(machine.nanos(), lease);
            }
        } catch (KubernetesClientException ignored) {
            turnSoon(AGAIN);
        }
        inTurn = false;
        if (membership.isFinished()) {
            machine.die();
        }
    }

    /**
     * Starts tasks at random times, on a few slots spread over the ring, so that successive owners contend for them.
     */
    private void work() {
        if (machine.isDead()) {
            return;
        }
        begin(chance.nextInt(BUSY_SLOTS));
        events.after(some(Duration.ofMillis(300)), () -> machine.run(this::work));
    }

    private static int slot(int busy) {
        return busy * (SlotSet.SLOTS / BUSY_SLOTS);
    }

    private void begin(int busy) {
        run(slot(busy), some(LONGEST_WORK), () -> {
            // One task in ten fails, and is tried again, also if its slot is leaving by then.
            if (chance.nextInt(10) == 0) {
                events.after(AGAIN, () -> machine.run(() -> begin(busy)));
            }
        });
    }

    /** Starts a slow task, in a slot that its next owner works on at once. */
    void runSlowTask(Duration length) {
        anyBusySlot().ifPresent(slot -> run(slot, length, () -> {}));
    }

    /** Starts a task that kills this process. */
    void runFatalTask() {
        anyBusySlot().ifPresent(slot -> tenure.enter(slot).ifPresent(permit -> {
            working.put(permit, tenure.token());
            checker.begins(this, permit);
            events.after(some(LONGEST_WORK), () -> machine.run(() -> {
                if (InvariantChecker.acts(this)) {
                    checker.killedBy(slot);
                }
                machine.die();
            }));
        }));
    }

    private OptionalInt anyBusySlot() {
        int first = chance.nextInt(BUSY_SLOTS);
        return IntStream.range(first, first + BUSY_SLOTS).map(busy -> slot(busy % BUSY_SLOTS)).filter(tenure::owns)
                .findFirst();
    }

    /** Starts a task, if the tenure allows it. */
    void run(int slot, Duration length, Runnable afterwards) {
        tenure.enter(slot).ifPresent(permit -> {
            String token = tenure.token();
            working.put(permit, token);
            checker.begins(this, permit);
            if (mistake == Mistake.RELEASES_A_BUSY_SLOT) {
                permit.close();
            }
            events.after(length, () -> machine.run(() -> {
                finish(permit, token);
                afterwards.run();
            }));
        });
    }

    private void finish(Permit permit, String token) {
        working.remove(permit);
        interrupted.remove(permit);
        // One effect in ten is delayed in the network, and may outlive its sender.
        Duration way = chance.nextInt(10) == 0 ? some(LATEST_EFFECT) : Duration.ZERO;
        events.after(way, () -> checker.effect(permit.slot(), permit.epoch().value(), token));
        permit.close();
    }

    private Duration some(Duration most) {
        return Duration.ofNanos(chance.nextLong(most.toNanos()));
    }

    /** Processes gained slots immediately, as real workers do, which exposes a premature handover. */
    private final class Keys implements Membership.Following {
        private SlotSet told = SlotSet.NONE;
        private SlotSet expected = SlotSet.NONE;
        private long preparedAt;

        /** Simulates prefetching, which is occasionally slow. */
        @Override
        public boolean isPrepared(SlotSet arriving) {
            if (!arriving.equals(expected)) {
                expected = arriving;
                preparedAt = events.now()
                        + some(chance.nextInt(10) == 0 ? LONGEST_PREPARATION : LONGEST_WORK).toNanos();
            }
            return events.now() >= preparedAt;
        }

        @Override
        public void inherits(SlotSet gained, SlotSet recovering) {
            inheritedRecovering = inheritedRecovering.minus(gained).plus(recovering);
        }

        /** A slot is recovering until a task has started in it. */
        @Override
        public SlotSet recovering() {
            return checker.fatalSlots();
        }

        @Override
        public void owns(SlotSet owned, SlotSet arriving) {
            SlotSet gained = owned.minus(told);
            told = owned;
            if (!gained.isEmpty()) {
                checker.gains(gained);
                IntStream.range(0, BUSY_SLOTS).filter(busy -> gained.contains(slot(busy)))
                        .forEach(SimulatedWorker.this::begin);
            }
        }

        /** Reports a load of 1 for the whole ring. */
        @Override
        public Membership.Figures figures() {
            return new Membership.Figures((double) told.size() / SlotSet.SLOTS, 16, 0, 0, List.of(), 0, 0, List.of());
        }
    }
}
