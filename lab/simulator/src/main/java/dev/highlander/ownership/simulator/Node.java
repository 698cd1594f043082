package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorContext;
import dev.highlander.ownership.ElectorState;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.EpochRegression;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A simulated candidate process, with its own machine, one elector for each lease that it competes for, and links to
 * the store and the target.
 */
final class Node {
    private final SimulationContext context;
    private final World world;
    private final Network network;
    private final Machine machine;
    private final StoreModel store;
    private final Target target;
    private final InvariantChecker checker;
    private final Scenario scenario;
    private final int number;

    private final Network.Link toStore = new Network.Link();
    private final Network.Link fromStore = new Network.Link();
    private final Network.Link toTarget = new Network.Link();
    private final Network.Link fromTarget = new Network.Link();

    private final List<Candidacy> candidacies = new ArrayList<>(3);
    private StoreModel.@Nullable Connection connection;

    /** An elector and its listener. */
    private record Candidacy(Scenario.LeaseSpec leaseSpec, Elector elector, Owner owner) {}

    Node(SimulationContext context, StoreModel store, Target target, int number) {
        this.context = context;
        this.world = context.world();
        this.network = context.network();
        this.scenario = context.scenario();
        this.machine = new Machine(world, "node-" + number, scenario.drawDrift(world), scenario.drawWallOffset(world));
        this.store = store;
        this.target = target;
        this.checker = context.checker();
        this.number = number;
    }

    Machine machine() {
        return machine;
    }

    void boot() {
        world.note(() -> machine.name() + "   boots");
        machine.start();
        StoreModel.Connection opened = store.connect(machine, toStore, fromStore);
        connection = opened;
        ElectorContext around = new ElectorContext(opened, machine, this::raise, world.random(), this::announce,
                new ViolationLogger(world, checker, machine.name()));
        for (Scenario.LeaseSpec leaseSpec : scenario.leaseSpecs()) {
            if (leaseSpec.candidates().contains(number)) {
                Owner owner = new Owner(world, checker, this, scenario, leaseSpec);
                Elector elector = context.candidates().start(leaseSpec.config(number, machine.name(), scenario.drift()),
                        around,
                        owner);
                opened.elects(leaseSpec.lease(), elector);
                candidacies.add(new Candidacy(leaseSpec, elector, owner));
            }
        }
    }

    void crash() {
        world.note(() -> machine.name() + "   crashes");
        world.count(Occurrence.CRASHES);
        machine.crash();
        if (connection != null) {
            connection.crashed();
            connection = null;
        }
        candidacies.clear();
        checker.crashed(machine);
    }

    void pause(long duration) {
        world.note(() -> machine.name() + "   pauses for " + duration / 1_000_000 + " ms");
        world.count(Occurrence.PAUSES);
        machine.pause(duration);
    }

    void suspend(long duration) {
        world.note(() -> machine.name() + "   is suspended, including its clock, for " + duration / 1_000_000 + " ms");
        world.count(Occurrence.SUSPENSIONS);
        machine.suspend(duration);
    }

    /** Cuts a random subset of the node's links for a while, so the partition may be asymmetric. */
    void cut(long duration) {
        world.count(Occurrence.CUTS);
        long until = world.now() + duration;
        boolean[] which = {world.chance(0.6), world.chance(0.6), world.chance(0.3), world.chance(0.3)};
        Network.Link[] links = {toStore, fromStore, toTarget, fromTarget};
        for (int i = 0; i < links.length; i++) {
            if (which[i]) {
                links[i].cut(until);
            }
        }
        world.note(() -> machine.name() + "   cut for " + duration / 1_000_000 + " ms: to store " + which[0]
                + ", from store "
                + which[1] + ", to target " + which[2] + ", from target " + which[3]);
    }

    /** Adds latency to or from the store for a while. */
    void slow(long duration, long extra) {
        world.count(Occurrence.SLOW_LINKS);
        boolean out = world.chance(0.3);
        world.note(() -> machine.name() + "   " + (out ? "to" : "from") + " store slower by up to " + extra / 1_000_000
                + " ms for " + duration / 1_000_000 + " ms");
        (out ? toStore : fromStore).slow(world.now() + duration, extra);
    }

    /** Heals the node's links, and resumes or restarts it. */
    void recover() {
        List.of(toStore, fromStore, toTarget, fromTarget).forEach(Network.Link::heal);
        machine.resume();
        if (!machine.isUp()) {
            boot();
        }
    }

    void wakeSpuriously() {
        if (connection != null) {
            world.count(Occurrence.FALSE_WAKES);
            connection.wakeSpuriously();
        }
    }

    /** Steps the wall clock, on which correct code does not depend. */
    void jump(long ahead) {
        world.note(() -> machine.name() + "   wall clock set by " + ahead / 1_000_000 + " ms");
        world.count(Occurrence.CLOCK_JUMPS);
        machine.jump(ahead);
    }

    /** Hands over each lease that this node owns, randomly with or without a named successor. */
    void handOver(List<String> successors) {
        for (Candidacy candidacy : candidacies) {
            machine.later(0, () -> {
                if (candidacy.elector.isOwner()) {
                    world.count(Occurrence.HAND_OVERS);
                    boolean named = world.chance(0.5);
                    String successor = successors.get((int) world.between(0, successors.size() - 1));
                    world.note(() -> machine.name() + "   hands over " + candidacy.leaseSpec.lease()
                            + (named ? " to " + successor : ""));
                    CompletionStage<Void> _ = named
                            ? candidacy.elector.handOver(successor)
                            : candidacy.elector.handOver();
                }
            });
        }
    }

    /** Sends a write to the target. If a rejection comes back, it is reported to the ownership. */
    void send(Ownership ownership) {
        int sending = machine.incarnation();
        network.send(toTarget, target.machine(), Machine.ANY, () -> {
            if (!target.effect(ownership.lease(), ownership.holder(), ownership.epoch())) {
                Epoch seen = target.highest(ownership.lease());
                network.send(fromTarget, machine, sending, () -> ownership.markFenced(seen));
            }
        });
    }

    /** Raises the store's epochs, as {@code highlander epoch advance} does. */
    void advanceByHand(EpochRegression regression) {
        LeaseName lease = regression.lease();
        machine.later(world.between(0, 100_000_000),
                () -> store.advance(lease, regression.known().max(target.highest(lease))));
    }

    void stop() {
        candidacies.forEach(candidacy -> machine.later(0, candidacy.elector::stop));
    }

    void checkStopped() {
        for (Candidacy candidacy : candidacies) {
            ElectorState state = candidacy.elector.status().state();
            if (state != ElectorState.STOPPED) {
                checker.violated(Violation.Rule.STOPS,
                        machine.name() + ": elector of " + candidacy.leaseSpec.lease() + " is "
                                + state + " long after it was told to stop");
            }
            if (candidacy.owner.isToldToOwn()) {
                checker.violated(Violation.Rule.TOLD_IN_PAIRS,
                        machine.name() + ": was never told that it lost " + candidacy.leaseSpec.lease());
            }
        }
    }

    private CompletionStage<Fence.Answer> raise(LeaseName lease, HolderId holder,
            Epoch epoch) {
        CompletableFuture<Fence.Answer> answer = new CompletableFuture<>();
        int asking = machine.incarnation();
        network.send(toTarget, target.machine(), Machine.ANY, () -> {
            Fence.Answer said = target.raise(lease, holder, epoch);
            network.send(fromTarget, machine, asking, () -> answer.complete(said));
        });
        return answer;
    }

    /** Runs a listener callback after a short random delay. */
    private void announce(Runnable task) {
        machine.later(world.logUniform(10_000, 5_000_000), task);
    }
}
