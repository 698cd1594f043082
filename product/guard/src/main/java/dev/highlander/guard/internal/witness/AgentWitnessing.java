package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.Witnessing;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The protocol for one agent, which is a taker, then a holder. {@link #maintain} has a thread of its own; the rest runs on the agent's. */
public final class AgentWitnessing implements Witnessing {
    private final WitnessSettings settings;
    private final Ports ports;
    private final Takeover takeover;
    private final Holder holder;
    private final Selection selection;
    private final EvidenceReader evidence;
    private final AtomicBoolean foundWitnesses = new AtomicBoolean();
    private volatile Optional<Promises> promises = Optional.empty();
    private volatile Optional<Location> location = Optional.empty();
    private volatile Optional<WitnessedLease> latest = Optional.empty();
    /** The offers in {@link #latest} if its holder wants witnesses and has none. */
    private volatile Optional<Offers> openOffers = Optional.empty();
    private volatile Optional<Offers> maintained = Optional.empty();
    /** Whether the last renewal was a heartbeat to which every listed witness had to respond. */
    private volatile boolean allVouch;
    private List<String> reportedWitnesses = List.of();
    private Takeover.Obstacle reportedObstacle = Takeover.Obstacle.NONE;

    /**
     * What the protocol works with.
     *
     * @param lease the agent's Lease, for {@link #maintain}
     * @param keys makes secret keys without commas or white space
     * @param log takes a line for the agent's log
     */
    public record Ports(LeaseObject lease, Marker marker, Network network, Holder.Memory memory, Supplier<String> keys,
            Pods pods, Consumer<String> log) {}

    /** The workload's pods. */
    public interface Pods {
        /** Whether Kubernetes has given up on a pod: it is gone, terminating or not ready. */
        boolean isOutOfService(String name, String uid) throws IOException;

        /** Where this agent's pod runs; empty for an agent that reads no {@link Evidence}. */
        default Optional<Location> locate() throws IOException {
            return Optional.empty();
        }

        /** A pod's fields by their JSON pointers; none if it does not exist. */
        default Map<String, String> read(String name) throws IOException {
            throw new IOException("this agent cannot read the pod " + name);
        }
    }

    /**
     * Where an agent runs.
     *
     * @param bootId of the node's kernel; empty if it is not known
     * @param gracePeriod of its pod, and so of the workload's other pods
     */
    public record Location(String node, String bootId, Duration gracePeriod) {}

    /** The witnesses that one holder can choose from. */
    private record Offers(String claim, List<Witness> candidates) {
        static Offers of(WitnessedLease lease) {
            return new Offers(lease.record().get(Field.CLAIM), lease.candidates());
        }
    }

    /** Goes on with what an earlier agent of the pod has saved. */
    public AgentWitnessing(WitnessSettings settings, Ports ports, TimeSource time) throws IOException {
        this.settings = settings;
        this.ports = ports;
        this.takeover = new Takeover(settings.qualifiedName(), ports.network, time);
        this.holder = new Holder(settings, ports.network, ports.memory, ports.keys, time);
        this.selection = new Selection(settings, ports.network, ports.marker, time);
        this.evidence = new EvidenceReader(ports.pods, takeover);
    }

    /** This agent is a witness, and hears the heartbeats of other pods. */
    public void listenTo(Promises own) {
        promises = Optional.of(own);
    }

    @Override
    public LeaseRecord observe(LeaseRecord record) {
        WitnessedLease seen = new WitnessedLease(record);
        evidence.observe(seen);
        latest = Optional.of(seen);
        openOffers = witnessedLease().filter(lease -> lease.witnesses().isEmpty()).map(Offers::of);
        return takeover.observe(record);
    }

    @Override
    public Duration awaitClearance(LeaseRecord record) throws IOException {
        // Only this pod's agent could have asked witnesses for an earlier gate of this pod, as after a reboot.
        boolean own = isOwn(record) && takeover.isCurrent(record);
        if (own && !holder.isSilent()) {
            return settings.lease().dividedBy(15);
        }
        // This agent's own promise must run out first. If the holder is heard and does not write, the witnesses' response shows that.
        Duration promised = silence(record).map(new WitnessedLease(record).shortened().duration()::minus)
                .orElse(Duration.ZERO);
        if (promised.isPositive() && !(isHeard(record) && takeover.isOverdue(settings.lease()))) {
            return promised;
        }
        Duration left = own
                ? takeover.awaitVeto(record, settings.lease())
                : takeover.remaining(record, ports.marker, settings.lease());
        if (obstacle() != reportedObstacle) {
            reportedObstacle = obstacle();
            if (left.isPositive() && reportedObstacle != Takeover.Obstacle.NONE) {
                ports.log.accept(reportedObstacle.explain(new WitnessedLease(record), settings.namespace(),
                        settings.name()));
            }
        }
        return left;
    }

    @Override
    public LeaseRecord placeholder(LeaseRecord plain) throws IOException {
        holder.stop();
        return takeover.placeholder(plain, ports.marker);
    }

    @Override
    public LeaseRecord propose(LeaseRecord next) throws IOException {
        allVouch = false;
        return holder.propose(updated(next), selection.chosen(next.get(Field.CLAIM)));
    }

    @Override
    public boolean heartbeat(LeaseRecord written) throws IOException {
        WitnessedLease lease = new WitnessedLease(written);
        boolean vouched = updated(written).equals(written)
                && selection.chosen(written.get(Field.CLAIM)).map(lease.witnesses()::equals).orElse(true)
                && holder.heartbeat(lease);
        allVouch = vouched && lease.witnesses().size() < Quorum.MAJORITY_OF;
        return vouched;
    }

    @Override
    public boolean hearsHolder(LeaseRecord record) {
        return record.writeInterval().isPositive() && isHeard(record) && takeover.isCurrent(record)
                && !takeover.isOverdue(settings.lease().dividedBy(3));
    }

    @Override
    public Optional<Duration> silence(LeaseRecord record) {
        return promises.flatMap(own -> own.silence(settings.qualifiedName(), record));
    }

    @Override
    public void confirm(LeaseRecord written, long sentAt) throws IOException {
        holder.confirm(written, sentAt);
        WitnessedLease lease = new WitnessedLease(written);
        List<String> names = lease.witnesses().stream().map(Witness::name).toList();
        if (!names.equals(reportedWitnesses)) {
            reportedWitnesses = names;
            ports.log.accept(names.isEmpty()
                    ? "no witness is listed; an outage of the API server would stop the program"
                    : "witnesses protect the program from an outage of the API server witnesses="
                            + String.join(",", names));
        }
    }

    @Override
    public boolean notHeld(String claim, LeaseRecord found) throws IOException {
        holder.stop();
        return holder.isForgottenBy(found, claim) && !new WitnessedLease(found).isSettled();
    }

    @Override
    public void release() throws IOException {
        holder.release();
    }

    @Override
    public void announceRelease(String claim, GuardLease.Outcome outcome) throws IOException {
        holder.announceRelease(claim, outcome);
    }

    @Override
    public Optional<LeaseRecord> releasedByHolder(LeaseRecord record, Instant now) {
        return promises.filter(_ -> takeover.isCurrent(record))
                .flatMap(own -> own.released(settings.qualifiedName(), record, now));
    }

    @Override
    public boolean hasWitnesses(String claim) {
        return !holder.needed(claim).isEmpty();
    }

    @Override
    public boolean pollFoundWitnesses() {
        return foundWitnesses.getAndSet(false);
    }

    @Override
    public GuardLease.Extension extend(String claim) throws IOException {
        return holder.extend(claim);
    }

    /** Whether the Lease is seen for the first time, or its holder has no witnesses, and is new or has a new offer since the last {@link #maintain}. */
    public boolean needsMaintenance() {
        Optional<Offers> offers = openOffers;
        return (maintained.isEmpty() && witnessedLease().isPresent())
                || (offers.isPresent() && !offers.equals(maintained));
    }

    /**
     * Does what may wait, and must not delay a renewal. Call it once for each renewal period, and when {@link #needsMaintenance} is true.
     *
     * @param self this agent as a witness; empty if it is none
     */
    public void maintain(Optional<Witness> self) throws IOException {
        Optional<WitnessedLease> lease = witnessedLease();
        if (lease.isPresent()) {
            maintain(lease.get(), self);
        }
        if (location.isEmpty()) {
            location = ports.pods.locate();
        }
        if (lease.isPresent() && location.isPresent() && !isOwn(lease.get().record())) {
            evidence.read(lease.get(), location.get());
        }
    }

    /** Whether nobody is known to run the program, and a takeover has to wait for the outage tolerance. Thread-safe. */
    public boolean awaitsTolerance() {
        return takeover.obstacle() == Takeover.Obstacle.NO_RESPONSE
                || takeover.obstacle() == Takeover.Obstacle.LIST_LOST;
    }

    private void maintain(WitnessedLease lease, Optional<Witness> self) throws IOException {
        maintained = Optional.of(Offers.of(lease));
        LeaseRecord record = lease.record();
        if (isOwn(record)) {
            boolean needsPings = !allVouch || !lease.witnesses().containsAll(lease.offersOfOthers());
            if (needsPings && !selection.probe(lease).isEmpty() && lease.witnesses().isEmpty()) {
                foundWitnesses.set(true);
            }
            return;
        }
        // A holder that is cut off from the API server runs on, unless Kubernetes no longer sends it traffic.
        boolean move = obstacle() == Takeover.Obstacle.VOUCHED && record.get(Field.SWITCHOVER).isEmpty()
                && record.get(Field.PAUSED).isEmpty()
                && ports.pods.isOutOfService(record.get(Field.HOLDER), record.get(Field.POD_UID));
        Optional<LeaseRecord> next = move
                ? Optional.of(record.with(Field.SWITCHOVER, LeaseRecord.ANYBODY))
                : self.flatMap(lease::offering);
        if (next.isPresent() && ports.lease.write(next.get()).isEmpty() && !move) {
            // The holder renews as often as this runs, so the record at hand may always be one behind.
            next = ports.lease.read().flatMap(fresh -> self.flatMap(new WitnessedLease(fresh)::offering));
            if (next.isPresent()) {
                Optional<LeaseRecord> _ = ports.lease.write(next.get());
            }
        }
    }

    /** Witnesses that vouch are an obstacle only if the holder should have written by now. */
    private Takeover.Obstacle obstacle() {
        Takeover.Obstacle found = takeover.obstacle();
        return found == Takeover.Obstacle.VOUCHED && !takeover.isOverdue(settings.lease())
                && latest.filter(lease -> lease.record().writeInterval().isPositive()).isPresent()
                        ? Takeover.Obstacle.NONE
                        : found;
    }

    private boolean isHeard(LeaseRecord record) {
        return silence(record).filter(silence -> silence.compareTo(settings.lease().dividedBy(2)) < 0).isPresent();
    }

    /** With what this agent has learned since its last write, apart from its choice of witnesses. */
    private LeaseRecord updated(LeaseRecord record) {
        return selection.prune(Evidence.withBootId(record, location.map(Location::bootId).orElse("")));
    }

    private Optional<WitnessedLease> witnessedLease() {
        return latest.filter(seen -> seen.wantsWitnesses() && !seen.record().isRestored());
    }

    private boolean isOwn(LeaseRecord record) {
        return !record.get(Field.CLAIM).isEmpty() && record.get(Field.POD_UID).equals(settings.podUid());
    }
}
