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
 * <p>If two owners' leases come from different {@link Life generations} of the store, only fencing is checked. The same
 * applies to a host whose clock was suspended. After a failover, or once an elector has detected data loss, a new owner
 * must also wait for the old lease to expire.
 */
final class Witness {
    private static final int ENOUGH = 10;

    private final World world;
    private final Map<LeaseName, Dossier> records = new HashMap<>();
    /** The store generation in which each grant was made or last renewed. */
    private final Map<Grant, Life> lives = new HashMap<>();
    private final List<Violation> violations = new ArrayList<>(0);

    private record Grant(LeaseName lease, HolderId holder, Epoch epoch) {}

    /** The checker's state for one lease. */
    private static final class Dossier {
        final Map<Epoch, HolderId> owned = new HashMap<>();
        final List<Tenancy> tenancies = new ArrayList<>(4);
        Epoch highestOwned = Epoch.NONE;
        Epoch highestAccepted = Epoch.NONE;
        /** Whether the lease has had more than one store generation. */
        boolean disturbed;
        /** Whether the store has lost any of the lease's epochs. */
        boolean epochsLost;
        boolean mustStay;
        int losses;
        /** The owners from before the first loss of data. */
        List<Tenancy> forgotten = List.of();
        /** Whether the store or an elector has noticed that loss. */
        boolean noticed;
        /** Whether a fault has occurred against which waiting for the old lease does not protect. */
        boolean excused;
    }

    Witness(World world) {
        this.world = world;
    }

    List<Violation> violations() {
        return violations;
    }

    void violated(Violation.Rule rule, String what) {
        world.note(() -> "VIOLATION " + rule + ": " + what);
        if (violations.size() < ENOUGH) {
            violations.add(new Violation(rule, world.now() / 1e9, what));
        }
    }

    /** Records a response at the moment when the store sends it. */
    void answered(LeaseRequest request, LeaseAnswer answer, Life life) {
        if (request instanceof LeaseRequest.Acquire acquire && answer instanceof LeaseAnswer.Granted(Epoch epoch)) {
            granted(acquire.lease(), acquire.holder(), epoch, life);
        } else if (request instanceof LeaseRequest.Renew renew && answer instanceof LeaseAnswer.Renewed) {
            prolonged(renew.lease(), renew.holder(), renew.epoch(), life);
        }
    }

    void granted(LeaseName lease, HolderId holder, Epoch epoch, Life life) {
        String wrong = life.grant(holder, epoch);
        if (wrong != null) {
            violated(Violation.Rule.EPOCHS_GROW, lease + ": " + wrong);
        }
        prolonged(lease, holder, epoch, life);
    }

    void prolonged(LeaseName lease, HolderId holder, Epoch epoch, Life life) {
        lives.put(new Grant(lease, holder, epoch), life);
    }

    /** Starts a new generation, because existing leases may now expire early. */
    Life hurried(LeaseName lease, Life life) {
        dossier(lease).disturbed = true;
        return life.hurried();
    }

    /**
     * Starts a new generation, because the store has rolled the lease back.
     *
     * @param kept the highest epoch that it still has
     */
    Life rolledBack(LeaseName lease, Life life, Epoch kept) {
        Dossier dossier = dossier(lease);
        dossier.disturbed = true;
        dossier.epochsLost |= life.last().isAfter(kept);
        dossier.forgotten = ++dossier.losses == 1 ? List.copyOf(dossier.tenancies) : List.of();
        return life.rolledBack(kept);
    }

    /** Marks the rollback as a failover, after which the store itself must wait for the old lease to expire. */
    void failedOver(LeaseName lease) {
        dossier(lease).noticed = true;
    }

    /** Records a rollback during a split brain, in which the old primary keeps granting epochs. */
    Life split(LeaseName lease, Life life, Epoch kept) {
        dossier(lease).epochsLost = true;
        excused(lease);
        return rolledBack(lease, life, kept);
    }

    /** Records that clients may have seen epochs whose grants were never acknowledged. */
    void unheard(LeaseName lease) {
        dossier(lease).disturbed = true;
    }

    /**
     * Disables the check that a lost lease is allowed to expire first. An operator, a second primary or a clock step
     * can end that wait early, and an owner that renews only its session does not notice that its lease was lost.
     */
    void excused(LeaseName lease) {
        dossier(lease).excused = true;
    }

    Tenancy gained(Machine machine, Ownership ownership) {
        Dossier dossier = dossier(ownership.lease());
        HolderId before = dossier.owned.putIfAbsent(ownership.epoch(), ownership.holder());
        if (before != null) {
            violated(Violation.Rule.EPOCHS_GROW,
                    ownership.lease() + ": epoch " + ownership.epoch() + " was owned by " + before
                            + " and by " + ownership.holder());
        }
        dossier.highestOwned = dossier.highestOwned.max(ownership.epoch());
        Tenancy tenancy = new Tenancy(machine, ownership);
        dossier.tenancies.removeIf(Tenancy::isOver);
        dossier.tenancies.add(tenancy);
        checkAlone(dossier, tenancy);
        checkWaitedOut(dossier, tenancy);
        return tenancy;
    }

    void lost(Tenancy tenancy) {
        tenancy.close();
        Dossier dossier = dossier(tenancy.ownership().lease());
        if (dossier.mustStay) {
            violated(Violation.Rule.OWNER_STAYS,
                    tenancy + " lost " + tenancy.ownership().lease() + " without any fault");
        }
        dossier.tenancies.removeIf(Tenancy::isOver);
    }

    /** Checks mutual exclusion at the start or end of an owner's action. */
    void acting(Tenancy tenancy) {
        checkAlone(dossier(tenancy.ownership().lease()), tenancy);
    }

    void crashed(Machine machine) {
        records.values().forEach(dossier -> dossier.tenancies.removeIf(tenancy -> tenancy.machine() == machine));
    }

    void effectAccepted(LeaseName lease, HolderId holder, Epoch epoch) {
        Dossier dossier = dossier(lease);
        Epoch highest = dossier.highestOwned.max(dossier.highestAccepted);
        if (highest.isAfter(epoch)) {
            violated(Violation.Rule.STALE_IS_REFUSED,
                    lease + ": effect of " + holder + " with epoch " + epoch + " was accepted after epoch " + highest);
        }
        dossier.highestAccepted = dossier.highestAccepted.max(epoch);
    }

    void regression(Machine machine, LeaseName lease, String message, boolean ttlsAlike) {
        world.count(Occurrence.REGRESSIONS);
        Dossier dossier = dossier(lease);
        dossier.noticed = dossier.losses == 1 && ttlsAlike;
        checkAlarm(machine, lease, message);
    }

    /** Records that an owner gave up its lease because the target rejected its epoch. */
    void superseded(Tenancy tenancy) {
        checkAlarm(tenancy.machine(), tenancy.ownership().lease(), tenancy + " was superseded");
    }

    private void checkAlarm(Machine machine, LeaseName lease, String message) {
        // After a suspension, or a forward step of the store's clock, an owner cannot tell a normal takeover from data
        // loss.
        if (!dossier(lease).disturbed && !machine.clockStoodStill()) {
            violated(Violation.Rule.NO_FALSE_ALARM, lease + ": " + message);
        }
    }

    /** Whether electors may have to wait for an old lease to expire before one becomes the owner. */
    boolean anyDisturbed() {
        return records.values().stream().anyMatch(dossier -> dossier.disturbed);
    }

    /** Checks that a lease has an effective owner after the recovery phase. */
    void checkOwned(LeaseName lease) {
        Dossier dossier = dossier(lease);
        List<Tenancy> owners = dossier.tenancies.stream().filter(each -> each.isOpen() && each.believes()).toList();
        if (owners.isEmpty()) {
            violated(Violation.Rule.SOMEBODY_OWNS, lease + ": no owner two TTLs after the last fault");
        } else if (owners.stream().allMatch(owner -> dossier.highestOwned.isAfter(owner.ownership().epoch()))) {
            violated(Violation.Rule.SOMEBODY_OWNS, lease + ": " + owners + ", but the target has seen epoch "
                    + dossier.highestOwned + " and refuses everything");
        }
        dossier.mustStay = !dossier.epochsLost;
    }

    /** The machines that currently believe that they own the lease. */
    List<Machine> owners(LeaseName lease) {
        return dossier(lease).tenancies.stream().filter(each -> each.isOpen() && each.believes())
                .map(Tenancy::machine).toList();
    }

    /** Allows the owner to lose the lease, for the shutdown phase. */
    void release(LeaseName lease) {
        dossier(lease).mustStay = false;
    }

    private void checkAlone(Dossier dossier, Tenancy tenancy) {
        if (!tenancy.believes() || tenancy.machine().clockStoodStill()) {
            return;
        }
        for (Tenancy other : dossier.tenancies) {
            if (other != tenancy && !other.machine().clockStoodStill() && other.believes()
                    && lifeOf(other) == lifeOf(tenancy)) {
                violated(Violation.Rule.ONE_OWNER, tenancy.ownership().lease() + ": " + tenancy + " and " + other
                        + " both may act");
            }
        }
    }

    private void checkWaitedOut(Dossier dossier, Tenancy tenancy) {
        if (!dossier.noticed || dossier.excused) {
            return;
        }
        for (Tenancy other : dossier.forgotten) {
            if (dossier.tenancies.contains(other) && !other.machine().clockStoodStill() && other.believes()) {
                violated(Violation.Rule.FORGOTTEN_OWNER_IS_WAITED_OUT, tenancy.ownership().lease() + ": " + tenancy
                        + " may act while " + other + ", whose lease the store lost, still does");
            }
        }
    }

    private Life lifeOf(Tenancy tenancy) {
        Ownership ownership = tenancy.ownership();
        return Objects.requireNonNull(lives.get(new Grant(ownership.lease(), ownership.holder(), ownership.epoch())),
                () -> ownership + " was never granted");
    }

    private Dossier dossier(LeaseName lease) {
        return Objects.requireNonNull(records.computeIfAbsent(lease, _ -> new Dossier()));
    }
}
