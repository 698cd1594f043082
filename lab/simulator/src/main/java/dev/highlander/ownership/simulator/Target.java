package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LocalFence;

/**
 * The fenced resource to which owners write. It rejects epochs below the highest that it has seen, and never fails or
 * loses data.
 */
final class Target {
    private final World world;
    private final Machine machine;
    private final InvariantChecker checker;
    private final LocalFence fence = new LocalFence();

    Target(World world, Machine machine, InvariantChecker checker) {
        this.world = world;
        this.machine = machine;
        this.checker = checker;
    }

    Machine machine() {
        return machine;
    }

    Fence.Answer raise(LeaseName lease, HolderId holder, Epoch epoch) {
        Fence.Answer answer = fence.raise(lease, holder, epoch).toCompletableFuture().join();
        world.note(() -> "target   raise " + lease + " to " + epoch + " for " + holder + " -> " + answer);
        return answer;
    }

    /** Attempts a write, and returns whether it was accepted. */
    boolean effect(LeaseName lease, HolderId holder, Epoch epoch) {
        boolean accepted = fence.admit(lease, epoch);
        world.note(() -> "target   effect on " + lease + " with epoch " + epoch + " of " + holder
                + (accepted ? " accepted" : " refused"));
        world.count(accepted ? Occurrence.EFFECTS_ACCEPTED : Occurrence.EFFECTS_FENCED);
        if (accepted) {
            checker.effectAccepted(lease, holder, epoch);
        }
        return accepted;
    }

    Epoch highest(LeaseName lease) {
        return fence.seen(lease);
    }
}
