package dev.highlander.workloads.simulation;

import dev.highlander.guard.internal.witness.Promises;
import java.util.Optional;

/** A pod without a guard, as the API server has it and as its kubelet runs it. */
class PodModel {
    static final long DEFAULT_TOLERATION = 300_000;

    final Cluster cluster;
    final ControlPlane.Replica replica;
    final String name;
    final Container main = new Container();
    Optional<Machine> bound = Optional.empty();
    /** Terminating or removed. */
    boolean deleted;
    /** Gone from the API server. */
    boolean removed;
    boolean evicted;
    /** What its kubelet has learnt. One that has rebooted knows no pod. */
    private boolean admitted;
    private boolean stopping;

    /** A container with the kubelet's back-off. */
    final class Container {
        boolean running;
        long startedAt;
        long exitedAt = Cluster.NEVER;
        int starts;
        private long backOff;

        boolean isBackingOff() {
            return !running && cluster.now() < exitedAt + backOff;
        }

        /** Returns whether that was due. */
        boolean start() {
            if (running || isBackingOff()) {
                return false;
            }
            running = true;
            startedAt = cluster.now();
            starts++;
            return true;
        }

        void exit() {
            if (running) {
                running = false;
                exitedAt = cluster.now();
                backOff = exitedAt - startedAt > 600_000 ? 10_000 : Math.clamp(2 * backOff, 10_000, 300_000);
            }
        }

        void losePower() {
            exit();
            backOff = 0;
        }
    }

    PodModel(Cluster cluster, ControlPlane.Replica replica) {
        this.cluster = cluster;
        this.replica = replica;
        this.name = replica.group + "-" + cluster.unique();
    }

    final Machine node() {
        return bound.orElseThrow();
    }

    final boolean isOn(Machine node) {
        return bound.isPresent() && node() == node;
    }

    final void tick() {
        if (bound.isEmpty()) {
            return;
        }
        if (node().connected) {
            admitted |= replica.canMountOn(node());
            stopping |= deleted;
        }
        if (node().kubeletRuns() && stopping) {
            stopContainers();
        } else if (node().kubeletRuns() && admitted) {
            startContainers();
        }
        run();
        if (node().connected && stopping && !hasContainers()) {
            remove();
        }
    }

    void bind(Machine node) {
        bound = Optional.of(node);
        changed("is bound to " + node.name);
    }

    final void evict() {
        deleted = true;
        evicted = true;
        changed("is evicted");
    }

    final void remove() {
        if (!removed) {
            deleted = true;
            removed = true;
            changed("is gone from the API server");
        }
    }

    void changed(String event) {
        cluster.log(name + " " + event);
    }

    /** Whether its program does. */
    boolean runs() {
        return main.running;
    }

    /** Whether its program runs and has finished its start. */
    boolean isUp() {
        return runs() && cluster.now() - main.startedAt >= cluster.shape.startSeconds() * 1000L;
    }

    boolean hasContainers() {
        return main.running;
    }

    void startContainers() {
        boolean _ = main.start();
    }

    void stopContainers() {
        main.exit();
    }

    /** Gives its processes a turn. */
    void run() {}

    void crash() {
        main.exit();
    }

    void losePower() {
        admitted = false;
        main.losePower();
    }

    /** By the node controller. */
    void markUnready() {}

    long toleration() {
        return DEFAULT_TOLERATION;
    }

    boolean isGated() {
        return false;
    }

    boolean avoids(Machine node) {
        return false;
    }

    /** Its witness, while that runs. */
    Optional<Promises> promises() {
        return Optional.empty();
    }
}
