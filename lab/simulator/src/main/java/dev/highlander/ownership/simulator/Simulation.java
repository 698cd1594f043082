package dev.highlander.ownership.simulator;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs one seeded schedule with a few nodes, a store and a fenced target. It has three phases:
 * <ol>
 * <li>Faults: machines pause and crash, links are cut, messages are dropped, duplicated, delayed and reordered, the
 *     store fails, and owners hand over. There must never be two owners, and the target must accept no stale write.
 * <li>Recovery: within two TTLs, each lease must have a stable owner. After data loss the limit is four TTLs, without
 *     an operator's help.
 * <li>Shutdown: every elector must stop, and must have reported a loss for each gain.
 * </ol>
 */
public final class Simulation {
    private static final long SETTLING = 200_000_000;

    private final long seed;
    private final StoreKind kind;
    private final World world;
    private final Scenario scenario;
    private final InvariantChecker checker;
    private final StoreModel store;
    private final FaultInjector faults;
    private final List<Node> nodes = new ArrayList<>();

    private Simulation(long seed, SimulationOptions options) {
        this.seed = seed;
        this.kind = options.store();
        world = new World(seed, options.history());
        scenario = Scenario.draw(world, kind);
        checker = new InvariantChecker(world);
        Network network = new Network(world);
        SimulationContext context = new SimulationContext(world, network, checker, scenario, options.candidates());
        store = options.store().open(context);
        Target target = new Target(world, new Machine(world, "target", 0, 0), checker);
        for (int i = 0; i < scenario.machines(); i++) {
            nodes.add(new Node(context, store, target, i));
        }
        store.setNodes(nodes);
        faults = new FaultInjector(context, store, nodes);
    }

    /** Runs the schedule of a seed. The same seed and options always give the same result. */
    public static SimulationResult run(long seed, SimulationOptions options) {
        Simulation simulation = new Simulation(seed, options);
        try {
            simulation.run();
        } catch (RuntimeException e) {
            // Any exception is a violation, which the seed reproduces.
            StackTraceElement[] trace = e.getStackTrace();
            simulation.checker.violated(Violation.Rule.NO_ERROR, e + (trace.length > 0 ? " at " + trace[0] : ""));
        }
        return simulation.result();
    }

    private void run() {
        long ttl = scenario.ttl();
        for (Node node : nodes) {
            node.machine().later(world.between(0, ttl / 10), node::boot);
        }
        faults.begin();
        world.runUntil(scenario.faultsUntil());

        faults.end();
        // Wait for messages in flight, and for leases that a backward clock step has extended.
        long overhang = store.overhang();
        world.runUntil(world.now() + Math.max(scenario.faultyNetwork().latest(), ttl) + overhang);
        world.runUntil(world.now() + 2 * ttl + ttl / 20 + SETTLING);
        if (checker.anyDisturbed()) {
            // Candidates wait one TTL for the epoch that they remember, and another if the target has seen a higher
            // one.
            world.runUntil(world.now() + 2 * ttl + ttl / 5 + SETTLING);
        }
        store.checkRecovered();
        scenario.leaseSpecs().forEach(leaseSpec -> checker.checkOwned(leaseSpec.lease()));
        world.runUntil(world.now() + ttl);

        scenario.leaseSpecs().forEach(leaseSpec -> checker.release(leaseSpec.lease()));
        nodes.forEach(Node::stop);
        world.runUntil(world.now() + 3 * ttl + SETTLING);
        nodes.forEach(Node::checkStopped);
    }

    private SimulationResult result() {
        return new SimulationResult(seed, kind, scenario.toString(), world.now() / 1e9,
                List.copyOf(checker.violations()),
                world.tally(), world.history());
    }
}
