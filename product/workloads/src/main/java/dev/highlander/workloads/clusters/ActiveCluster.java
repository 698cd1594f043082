package dev.highlander.workloads.clusters;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The right of one cluster to run a tenant's workloads, as one of its controllers sees it.
 *
 * <p>The right is a lease whose holder is a cluster, not a process: any of its controllers prolongs it, and gives it up when nothing runs there
 * any more. The tenant's owner takes it before it acts. If another cluster has it, the owner's wish is a second lease, which that cluster's
 * controllers see. A holder's token is {@code <uid of its cluster>.<epoch of the tenant's owner>.<chance>}.
 *
 * <p>Look often; not thread-safe. All waiting is for the store.
 */
public final class ActiveCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveCluster.class);
    private static final int UID = 36;
    /** By what part the rates of two clocks may differ. */
    private static final double DRIFT = 0.01;

    private final Member member;
    private final LeaseStore store;
    private final TimeSource time;
    private final Neighbours neighbours;
    private final Supplier<String> chance;
    private final LeaseName right;
    private final LeaseName claim;
    private @Nullable HolderId claiming;
    /** Who had the right when this was last heard; null for nobody. */
    private @Nullable Lease known;
    /** By the clock: until then the right is proven to last, or the time that is granted to who knows nothing yet. */
    private long provenUntil;
    private @Nullable String question;
    private long askedAt;
    private String failure = "";

    /**
     * Who looks.
     *
     * @param controller its id
     * @param claimTtl how long its wish to have the right stands without being looked after
     */
    public record Member(String tenant, ClusterId cluster, String controller, LossPolicy policy, Duration claimTtl) {
        /** Whether a holder's token names this member's cluster. */
        boolean isHere(HolderId holder) {
            return holder.token().startsWith(cluster.uid().toString());
        }
    }

    /**
     * Begins to look.
     *
     * @param store where the tenant's ownership is kept, too; stays the caller's
     * @param chance gives up to eight letters and digits, other ones each time
     */
    public ActiveCluster(Member member, LeaseStore store, TimeSource time, Neighbours neighbours,
            Supplier<String> chance) {
        this.member = member;
        this.store = store;
        this.time = time;
        this.neighbours = neighbours;
        this.chance = chance;
        this.right = right(member.tenant());
        this.claim = LeaseName.of("highlander-cluster-claim:" + member.tenant());
        this.provenUntil = time.nanos() + usable();
    }

    /** The lease whose holder is the cluster in which a tenant's workloads may run. */
    public static LeaseName right(String tenant) {
        return LeaseName.of("highlander-active-cluster:" + tenant);
    }

    /** The cluster that has the right, as far as is known; empty for none. */
    public String active() {
        return known == null || known.holder() == null ? "" : known.holder().name();
    }

    /** Whether another cluster has the right, as far as is known. */
    public boolean activeElsewhere() {
        return known != null && known.holder() != null && !isHere(known.holder());
    }

    /** Whether this cluster has the right, as far as is known. */
    public boolean activeHere() {
        return known != null && isHere(known.holder());
    }

    /** Why the store did not answer the last look; empty if it did. */
    public String failure() {
        return failure;
    }

    /** The epoch of the right when this was last heard: raising it by hand takes the right away from who has it. */
    public long epoch() {
        return known == null ? 0 : known.epoch().value();
    }

    /**
     * Looks, and does what the protocol wants of this controller.
     *
     * @param owner the epoch of the tenant's ownership, if this controller has it
     */
    public Stance look(OptionalLong owner) {
        return look(owner, true);
    }

    /**
     * The same for an owner that may not be meant to move the workloads.
     *
     * @param mayMove whether the owner asks another cluster for the right; if not, it takes only a right that is free
     */
    public Stance look(OptionalLong owner, boolean mayMove) {
        long sent = time.nanos();
        failure = "";
        try {
            // Questions first: an answer must prove a renewal that came after them.
            Map<String, String> questions = member.policy().replaces() ? neighbours.open() : Map.of();
            List<LeaseAnswer> read = ask(new LeaseRequest.Read(right), new LeaseRequest.Read(claim));
            Lease now = restored(lease(read.get(0)));
            known = now;
            if (isHere(now.holder()) && owner.isPresent() && epoch(holder(now)) != owner.getAsLong()) {
                return renew(now, owner.getAsLong(), sent);
            }
            if (isHere(now.holder())) {
                return prolong(now, sent, questions) ? here(owner, lease(read.get(1))) : new Stance.Idle();
            }
            if (owner.isPresent() && !mayMove && now.holder() != null) {
                return new Stance.Waiting(holder(now).name());
            }
            return owner.isPresent() ? want(now, owner.getAsLong(), sent) : elsewhere(now);
        } catch (CompletionException e) {
            failure = String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
            return unheard();
        }
    }

    /** Nothing runs here any more, for certain: another cluster may have the right. */
    public void evacuated() {
        Lease held = known;
        if (held != null && isHere(held.holder())) {
            ask(new LeaseRequest.Release(right, holder(held), held.epoch(), null, Duration.ZERO));
            known = null;
        }
    }

    /**
     * A store that has lost its data shows the right as free while workloads still run under it. Whoever remembers its holder writes that
     * back, well before the leader lease has been waited out; of two memories the newer one wins.
     */
    private Lease restored(Lease now) {
        Lease before = known;
        if (before == null || before.holder() == null || !before.epoch().isAfter(now.epoch())) {
            return now;
        }
        LOG.warn("lease={} event=restoring cluster={} epoch={} reason=\"the store has lost data\"", right,
                holder(before).name(), before.epoch());
        List<LeaseRequest> steps = new ArrayList<>(ClusterAffinity.release(now));
        steps.add(new LeaseRequest.Advance(right, new Epoch(before.epoch().value() - 1)));
        steps.add(new LeaseRequest.Acquire(right, holder(before), member.policy().timeout()));
        steps.add(new LeaseRequest.Read(right));
        return lease(ask(steps.toArray(LeaseRequest[]::new)).getLast());
    }

    private Stance here(OptionalLong owner, Lease wish) {
        if (owner.isPresent()) {
            withdraw();
            return new Stance.Active();
        }
        HolderId other = wish.holder();
        return other == null || isHere(other)
                ? new Stance.Active()
                : new Stance.Evacuate(epoch(other), other.name());
    }

    /** The right is another cluster's, or nobody's. What still runs here, because everybody here stood still, has run for too long. */
    private Stance elsewhere(Lease now) {
        HolderId other = now.holder();
        return other == null ? new Stance.Idle() : new Stance.Evacuate(epoch(other), other.name());
    }

    /**
     * A new owner in the cluster that has the right takes it anew: a neighbour that has just found the cluster empty, for the sake of another
     * one, can't give it up any more.
     */
    private Stance renew(Lease now, long epoch, long sent) {
        HolderId me = me(epoch);
        return taken(me, sent, ask(new LeaseRequest.Release(right, holder(now), now.epoch(), null, Duration.ZERO),
                new LeaseRequest.Acquire(right, me, member.policy().timeout())).getLast());
    }

    private Stance taken(HolderId me, long sent, LeaseAnswer answer) {
        if (answer instanceof LeaseAnswer.Granted(Epoch granted)) {
            known = new Lease(right, granted, me, null, member.policy().timeout());
            proven(sent);
            withdraw();
            return new Stance.Active();
        }
        return new Stance.Idle();
    }

    private Stance want(Lease now, long epoch, long sent) {
        if (now.isFree()) {
            HolderId taking = me(epoch);
            return taken(taking, sent,
                    ask(new LeaseRequest.Acquire(right, taking, member.policy().timeout())).getFirst());
        }
        HolderId me = claiming;
        if (me == null || epoch(me) != epoch) {
            me = me(epoch);
            claiming = me;
        }
        ask(new LeaseRequest.Acquire(claim, me, member.claimTtl()));
        return new Stance.Waiting(holder(now).name());
    }

    /** The wish is granted, or out of date; if this is not heard, it ends by itself. */
    private void withdraw() {
        HolderId mine = claiming;
        if (mine != null) {
            Lease wish = lease(ask(new LeaseRequest.Read(claim)).getFirst());
            if (mine.equals(wish.holder())) {
                ask(new LeaseRequest.Release(claim, mine, wish.epoch(), null, Duration.ZERO));
            }
            claiming = null;
        }
    }

    private boolean prolong(Lease now, long sent, Map<String, String> questions) {
        boolean due = member.policy().replaces()
                || now.remaining().compareTo(member.policy().timeout().dividedBy(2)) < 0;
        if (due) {
            LeaseAnswer answer = ask(
                    new LeaseRequest.Renew(right, holder(now), now.epoch(), member.policy().timeout())).getFirst();
            if (!(answer instanceof LeaseAnswer.Renewed)) {
                return false;
            }
        }
        proven(sent);
        questions.forEach(neighbours::answer);
        return true;
    }

    /** The store does not answer. Who is replaced after a while must have stopped by then, unless a neighbour hears it. */
    private Stance unheard() {
        if (!member.policy().replaces() || activeElsewhere()) {
            return new Stance.Idle();
        }
        long now = time.nanos();
        String asked = question;
        if (asked != null && neighbours.answered(member.controller(), asked)) {
            proven(askedAt);
            asked = null;
        }
        if (asked == null) {
            asked = chance.get();
            askedAt = now;
            neighbours.ask(member.controller(), asked);
        }
        question = asked;
        long left = provenUntil - now;
        return left > member.policy().timeout().toNanos() / 2 ? new Stance.Idle() : new Stance.Evacuate(0, "");
    }

    private void proven(long sent) {
        long until = sent + usable();
        if (until - provenUntil > 0) {
            provenUntil = until;
        }
    }

    private long usable() {
        return (long) (member.policy().timeout().toNanos() * (1 - DRIFT));
    }

    private HolderId me(long epoch) {
        return HolderId.of(member.cluster().name(), member.cluster().uid() + "." + epoch + "." + chance.get());
    }

    private boolean isHere(@Nullable HolderId holder) {
        return holder != null && member.isHere(holder);
    }

    private static long epoch(HolderId holder) {
        String rest = holder.token().substring(Math.min(UID + 1, holder.token().length()));
        int end = rest.indexOf('.');
        try {
            return end < 0 ? 0 : Long.parseLong(rest.substring(0, end));
        } catch (NumberFormatException e) {
            return 0; // somebody else's writing
        }
    }

    private static HolderId holder(Lease lease) {
        HolderId holder = lease.holder();
        if (holder == null) {
            throw new IllegalStateException("lease " + lease.name() + " is free");
        }
        return holder;
    }

    static Lease lease(LeaseAnswer answer) {
        return answer instanceof LeaseAnswer.State(Lease lease) ? lease : Lease.untouched(LeaseName.of("none"));
    }

    private List<LeaseAnswer> ask(LeaseRequest... steps) {
        return store.submit(List.of(steps)).toCompletableFuture().join();
    }
}
