package dev.highlander.ownership.simulator;

import java.util.List;

/**
 * Injects random faults into machines, the store and the network during the fault phase, and heals them all at its end.
 */
final class FaultInjector {
    private final World world;
    private final Network network;
    private final Scenario scenario;
    private final StoreModel store;
    private final List<Node> nodes;
    private final List<String> names;
    private boolean over;

    FaultInjector(SimulationContext context, StoreModel store, List<Node> nodes) {
        this.world = context.world();
        this.network = context.network();
        this.scenario = context.scenario();
        this.store = store;
        this.nodes = nodes;
        this.names = nodes.stream().map(node -> node.machine().name()).toList();
    }

    void begin() {
        network.change(scenario.faultyNetwork());
        next();
    }

    void end() {
        world.note(() -> "-------- the faults stop");
        over = true;
        network.change(Network.Conditions.HEALTHY);
        store.recover();
        nodes.forEach(Node::recover);
    }

    private void next() {
        world.scheduleGlobal(world.between(0, 2 * scenario.faultEvery()), () -> {
            if (!over) {
                injectFault();
                next();
            }
        });
    }

    private void injectFault() {
        Node node = nodes.get((int) world.between(0, nodes.size() - 1));
        long ttl = scenario.ttl();
        switch ((int) world.between(0, 25)) {
            case 0, 1, 2 -> pause(node, world.logUniform(ttl / 50, 3 * ttl));
            case 3 -> suspend(node, world.logUniform(ttl / 20, 3 * ttl));
            case 4, 5 -> crash(node, world.logUniform(ttl / 20, 2 * ttl));
            case 6, 7, 8, 9 -> node.cut(world.logUniform(ttl / 20, 2 * ttl));
            case 10 -> nodes.forEach(each -> each.cut(world.logUniform(ttl / 20, ttl)));
            case 11, 12, 13, 14 -> nodes.forEach(each -> each.handOver(names));
            case 15, 16, 17, 23, 24 -> store.injectFault();
            case 25 -> node.jump(scenario.drawJump(world));
            case 18 -> node.wakeSpuriously();
            case 19, 20, 21 -> node.slow(world.logUniform(ttl / 2, 3 * ttl), world.logUniform(ttl / 20, ttl));
            default ->
                network.change(network.conditions().equals(scenario.faultyNetwork())
                        ? Network.Conditions.HEALTHY
                        : scenario.faultyNetwork());
        }
    }

    private void pause(Node node, long duration) {
        if (node.machine().isUp()) {
            node.pause(duration);
        }
    }

    private void suspend(Node node, long duration) {
        if (!scenario.suspends()) {
            pause(node, duration);
        } else if (node.machine().isUp()) {
            node.suspend(duration);
        }
    }

    private void crash(Node node, long away) {
        if (node.machine().isUp()) {
            node.crash();
            world.scheduleGlobal(away, () -> {
                if (!node.machine().isUp()) {
                    node.boot();
                }
            });
        }
    }
}
