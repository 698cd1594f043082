package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.Ownership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks the lease invariants, using a global view of simulated time that no simulated process has.
 *
 * <p>If two owners' leases come from different {@link StoreGeneration generations} of the store, only fencing is checked. The same
 * applies to a host whose clock was suspended. After a failover, or once an elector has detected data loss, a new owner
 * must also wait for the old lease to expire.
 */
final class InvariantChecker {
    private static final int MAX_VIOLATIONS = 10;

    private final World world;
    private final Map<LeaseName, LeaseState> records = new HashMap<>();
    /** The store generation in which each grant was made or last renewed. */
    private final Map<Grant, StoreGeneration> generations = new HashMap<>();
    private final List<Violation> violations = new ArrayList<>(0);

    private record Grant(LeaseName lease, HolderId holder, Epoch epoch) {}

    /** The checker's state for one lease. */
    private static final class LeaseState {
        final Map<Epoch, HolderId> owned = new HashMap<>();
        final List<Tenure> tenures = new ArrayList<>(4);
        Epoch highestOwned = Epoch.NONE;
        Epoch highestAccepted = Epoch.NONE;
        /** Whether the lease has had more than one store generation. */
        boolean disturbed;
        /** Whether the store has lost any of the lease's epochs. */
        boolean epochsLost;
        boolean mustStay;
        int losses;
        /** The owners from before the first loss of data. */
        List<Tenure> forgotten = List.of();
        /** Whether the store or an elector has noticed that loss. */
        boolean noticed;
        /** Whether a fault has occurred against which waiting for the old lease does not protect. */
        boolean excused;
    }

    InvariantChecker(World world) {
        this.world = world;
    }

    List<Violation> violations() {
        return violations;
    }

    void violated(Violation.Rule rule, String what) {
        world.note(() -> "VIOLATION " + rule + ": " + what);
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(new Violation(rule, world.now() / 1e9, what));
        }
    }

    /** Records a response at the moment when the store sends it. */
    void answered(LeaseRequest request, LeaseAnswer answer, StoreGeneration generation) {
        if (request instanceof LeaseRequest.Acquire acquire && answer instanceof LeaseAnswer.Granted(Epoch epoch)) {
            granted(acquire.lease(), acquire.holder(), epoch, generation);
        } else if (request instanceof LeaseRequest.Renew renew && answer instanceof LeaseAnswer.Renewed) {
            prolonged(renew.lease(), renew.holder(), renew.epoch(), generation);
        }
    }

    void granted(LeaseName lease, HolderId holder, Epoch epoch, StoreGeneration generation) {
        String wrong = generation.grant(holder, epoch);
        if (wrong != null) {
            violated(Violation.Rule.EPOCHS_GROW, lease + ": " + wrong);
        }
        prolonged(lease, holder, epoch, generation);
    }

    void prolonged(LeaseName lease, HolderId holder, Epoch epoch, StoreGeneration generation) {
        generations.put(new Grant(lease, holder, epoch), generation);
    }

    /** Starts a new generation, because existing leases may now expire early. */
    StoreGeneration expiringEarly(LeaseName lease, StoreGeneration generation) {
        state(lease).disturbed = true;
        return generation.expiringEarly();
    }

    /**
     * Starts a new generation, because the store has rolled the lease back.
     *
     * @param kept the highest epoch that it still has
     */
    StoreGeneration rolledBack(LeaseName lease, StoreGeneration generation, Epoch kept) {
        LeaseState state = state(lease);
        state.disturbed = true;
        state.epochsLost |= generation.last().isAfter(kept);
        state.forgotten = ++state.losses == 1 ? List.copyOf(state.tenures) : List.of();
        return generation.rolledBack(kept);
    }

    /** Marks the rollback as a failover, after which the store itself must wait for the old lease to expire. */
    void failedOver(LeaseName lease) {
        state(lease).noticed = true;
    }

    /** Records a rollback during a split brain, in which the old primary keeps granting epochs. */
    StoreGeneration split(LeaseName lease, StoreGeneration generation, Epoch kept) {
        state(lease).epochsLost = true;
        excused(lease);
        return rolledBack(lease, generation, kept);
    }

    /** Records that clients may have seen epochs whose grants were never acknowledged. */
    void unheard(LeaseName lease) {
        state(lease).disturbed = true;
    }

    /**
     * Disables the check that a lost lease is allowed to expire first. An operator, a second primary or a clock step
     * can end that wait early, and an owner that renews only its session does not notice that its lease was lost.
     */
    void excused(LeaseName lease) {
        state(lease).excused = true;
    }

    Tenure gained(Machine machine, Ownership ownership) {
        LeaseState state = state(ownership.lease());
        HolderId before = state.owned.putIfAbsent(ownership.epoch(), ownership.holder());
        if (before != null) {
            violated(Violation.Rule.EPOCHS_GROW,
                    ownership.lease() + ": epoch " + ownership.epoch() + " was owned by " + before
                            + " and by " + ownership.holder());
        }
        state.highestOwned = state.highestOwned.max(ownership.epoch());
        Tenure tenure = new Tenure(machine, ownership);
        state.tenures.removeIf(Tenure::isOver);
        state.tenures.add(tenure);
        checkAlone(state, tenure);
        checkWaitedOut(state, tenure);
        return tenure;
    }

    void lost(Tenure tenure) {
        tenure.close();
        LeaseState state = state(tenure.ownership().lease());
        if (state.mustStay) {
            violated(Violation.Rule.OWNER_STAYS,
                    tenure + " lost " + tenure.ownership().lease() + " without any fault");
        }
        state.tenures.removeIf(Tenure::isOver);
    }

    /** Checks mutual exclusion at the start or end of an owner's action. */
    void acting(Tenure tenure) {
        checkAlone(state(tenure.ownership().lease()), tenure);
    }

    void crashed(Machine machine) {
        records.values().forEach(state -> state.tenures.removeIf(tenure -> tenure.machine() == machine));
    }

    void effectAccepted(LeaseName lease, HolderId holder, Epoch epoch) {
        LeaseState state = state(lease);
        Epoch highest = state.highestOwned.max(state.highestAccepted);
        if (highest.isAfter(epoch)) {
            violated(Violation.Rule.STALE_IS_REFUSED,
                    lease + ": effect of " + holder + " with epoch " + epoch + " was accepted after epoch " + highest);
        }
        state.highestAccepted = state.highestAccepted.max(epoch);
    }

    void regression(Machine machine, LeaseName lease, String message, boolean ttlsAlike) {
        world.count(Occurrence.REGRESSIONS);
        LeaseState state = state(lease);
        state.noticed = state.losses == 1 && ttlsAlike;
        checkAlarm(machine, lease, message);
    }

    /** Records that an owner gave up its lease because the target rejected its epoch. */
    void superseded(Tenure tenure) {
        checkAlarm(tenure.machine(), tenure.ownership().lease(), tenure + " was superseded");
    }

    private void checkAlarm(Machine machine, LeaseName lease, String message) {
        // After a suspension, or a forward step of the store's clock, an owner cannot tell a normal takeover from data
        // loss.
        if (!state(lease).disturbed && !machine.wasSuspended()) {
            violated(Violation.Rule.NO_FALSE_ALARM, lease + ": " + message);
        }
    }

    /** Whether electors may have to wait for an old lease to expire before one becomes the owner. */
    boolean anyDisturbed() {
        return records.values().stream().anyMatch(state -> state.disturbed);
    }

    /** Checks that a lease has an effective owner after the recovery phase. */
    void checkOwned(LeaseName lease) {
        LeaseState state = state(lease);
        List<Tenure> owners = state.tenures.stream().filter(each -> each.isOpen() && each.believes()).toList();
        if (owners.isEmpty()) {
            violated(Violation.Rule.SOMEBODY_OWNS, lease + ": no owner two TTLs after the last fault");
        } else if (owners.stream().allMatch(owner -> state.highestOwned.isAfter(owner.ownership().epoch()))) {
            violated(Violation.Rule.SOMEBODY_OWNS, lease + ": " + owners + ", but the target has seen epoch "
                    + state.highestOwned + " and refuses everything");
        }
        state.mustStay = !state.epochsLost;
    }

    /** The machines that currently believe that they own the lease. */
    List<Machine> owners(LeaseName lease) {
        return state(lease).tenures.stream().filter(each -> each.isOpen() && each.believes())
                .map(Tenure::machine).toList();
    }

    /** Allows the owner to lose the lease, for the shutdown phase. */
    void release(LeaseName lease) {
        state(lease).mustStay = false;
    }

    private void checkAlone(LeaseState state, Tenure tenure) {
        if (!tenure.believes() || tenure.machine().wasSuspended()) {
            return;
        }
        for (Tenure other : state.tenures) {
            if (other != tenure && !other.machine().wasSuspended() && other.believes()
                    && generationOf(other) == generationOf(tenure)) {
                violated(Violation.Rule.ONE_OWNER, tenure.ownership().lease() + ": " + tenure + " and " + other
                        + " both may act");
            }
        }
    }

    private void checkWaitedOut(LeaseState state, Tenure tenure) {
        if (!state.noticed || state.excused) {
            return;
        }
        for (Tenure other : state.forgotten) {
            if (state.tenures.contains(other) && !other.machine().wasSuspended() && other.believes()) {
                violated(Violation.Rule.FORGOTTEN_OWNER_IS_WAITED_OUT, tenure.ownership().lease() + ": " + tenure
                        + " may act while " + other + ", whose lease the store lost, still does");
            }
        }
    }

    private StoreGeneration generationOf(Tenure tenure) {
        Ownership ownership = tenure.ownership();
        return Objects.requireNonNull(
                generations.get(new Grant(ownership.lease(), ownership.holder(), ownership.epoch())),
                () -> ownership + " was never granted");
    }

    private LeaseState state(LeaseName lease) {
        return Objects.requireNonNull(records.computeIfAbsent(lease, _ -> new LeaseState()));
    }
}
