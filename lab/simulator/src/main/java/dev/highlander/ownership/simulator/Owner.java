package dev.highlander.ownership.simulator;

import dev.highlander.ownership.EpochRegression;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipListener;
import dev.highlander.ownership.OwnershipLostException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The simulated application. While it owns the lease, it repeatedly writes to the target with its epoch. */
final class Owner implements OwnershipListener {
    private final World world;
    private final InvariantChecker checker;
    private final Node node;
    private final Scenario scenario;
    private final long ttl;
    private final boolean ttlsAlike;
    private @Nullable Tenure tenure;

    Owner(World world, InvariantChecker checker, Node node, Scenario scenario, Scenario.LeaseSpec leaseSpec) {
        this.world = world;
        this.checker = checker;
        this.node = node;
        this.scenario = scenario;
        this.ttl = leaseSpec.ttl().toNanos();
        this.ttlsAlike = leaseSpec.ttlsAlike();
    }

    boolean isToldToOwn() {
        return tenure != null;
    }

    @Override
    public void gained(Ownership ownership) {
        world.note(() -> node.machine().name() + "   gained " + ownership);
        world.count(Occurrence.ELECTIONS);
        if (tenure != null) {
            checker.violated(Violation.Rule.TOLD_IN_PAIRS, ownership + " was gained before the loss of " + tenure);
        }
        Tenure gained = checker.gained(node.machine(), ownership);
        tenure = gained;
        actSoon(gained);
    }

    @Override
    public void lost(Ownership ownership, Loss loss) {
        world.note(() -> node.machine().name() + "   lost " + ownership + " " + loss);
        Tenure lost = tenure;
        if (lost == null || lost.ownership() != ownership) {
            checker.violated(Violation.Rule.TOLD_IN_PAIRS, ownership + " was lost but what was gained is " + lost);
            return;
        }
        if (loss == Loss.EXPIRED) {
            world.count(Occurrence.EXPIRATIONS);
        }
        if (loss == Loss.SUPERSEDED) {
            world.count(Occurrence.REFUSED_OWNERS);
            checker.superseded(lost);
        }
        tenure = null;
        checker.lost(lost);
    }

    @Override
    public void regressed(EpochRegression regression) {
        world.note(() -> node.machine().name() + "   " + regression);
        checker.regression(node.machine(), regression.lease(), regression.message(), ttlsAlike);
        // Electors recover on their own, but sometimes an operator also advances the epoch manually.
        if (world.chance(0.1)) {
            checker.excused(regression.lease());
            node.advanceByHand(regression);
        }
    }

    private void actSoon(Tenure mine) {
        long usual = (long) (ttl * scenario.actEvery());
        node.machine().later(world.between(0, 2 * usual), () -> act(mine));
    }

    private void act(Tenure mine) {
        if (!mine.ownership().isHeld()) {
            return;
        }
        Duration bound = Duration.ofNanos(world.logUniform(ttl / 100, ttl / 4));
        Ownership.Permit permit;
        try {
            permit = mine.ownership().begin(bound);
        } catch (OwnershipLostException e) {
            // Too little lease time remains for this action. The lease may be renewed before the next one.
            actSoon(mine);
            return;
        }
        mine.begin(bound.toNanos());
        checker.acting(mine);
        if (world.now() < scenario.faultsUntil() && world.chance(scenario.pauseInAct())) {
            node.pause(world.logUniform(ttl / 20, ttl * 2));
        }
        node.machine().after(Duration.ofNanos(world.between(0, bound.toNanos())), () -> {
            checker.acting(mine);
            node.send(mine.ownership());
            mine.end();
            permit.close();
            actSoon(mine);
        });
    }
}
