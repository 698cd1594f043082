package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.agent.TakeOverPolicy.Request;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a pod does beside holding or awaiting the lease. As the holder it labels itself once its program is ready. As a standby it follows the holder's
 * pod, and carries out the {@link TakeOverPolicy}, and in a standby object the {@link StandbyPolicy}. Call {@link #label} and {@link #update} from one
 * thread; {@link #reportReadiness} and {@link #isCanary} are thread-safe, and the other methods are the agent's.
 */
final class PodRole {
    /** How long a program without a readiness probe must run before its revision counts as working. */
    private static final Duration SETTLED = Duration.ofSeconds(1);
    private static final String CANARY = "this revision has not served yet, so the rollout keeps the previous one; see the log of the container "
            + "highlander-guard";
    private static final String RESTARTING = "the program is being restarted";

    private final OwnPod pod;
    private final Apis apis;
    private final LeaseObject lease;
    private final Gate gate;
    private final ProbeFiles files;
    private final TakeOverPolicy policy;
    private final StandbyPolicy standby;
    private final Optional<StandbyObject> standbyObject;
    private final InboundCheck inbound;
    private final TimeSource time;
    private final Consumer<String> log;
    private final boolean labelsHolder;
    private final boolean hasReadinessProbe;
    private final boolean mayHaveStandbys;
    private final Duration kubeletTimeout;

    private volatile Optional<Tenure> tenure = Optional.empty();
    /** The local state that the last update has seen. */
    private volatile Progress seen = Progress.NO_GATE;
    /** Whether the pod has been labelled since it got the lease. It stays so through a restart of its program. */
    private volatile boolean keepsLabel;
    /** Whether the pod has been read, so that it is known which object it belongs to. */
    private volatile Optional<PodView> self = Optional.empty();
    private volatile Optional<String> unready;
    /** What the readiness probe has last been told; guarded by this. */
    private Optional<Optional<String>> reported = Optional.empty();
    private boolean edited;
    /** The last holder that is known to have this pod's template. */
    private String equalHolder = "";
    private long servedEpoch;
    private String fallback = "";
    private String stoppingGate = "";
    private long stoppingSince;

    /** The second is for requests of the agent's thread. */
    record Apis(KubernetesApi usual, KubernetesApi timed) {}

    private record Tenure(long epoch, long since) {}

    private enum Progress {
        NO_GATE, WAITING, STARTING, READY, SETTLED
    }

    PodRole(Map<String, String> environment, OwnPod pod, Apis apis, LeaseObject lease, Gate gate, ProbeFiles files,
            InboundCheck inbound, TimeSource time, Consumer<String> log) throws IOException {
        this.pod = pod;
        this.apis = apis;
        this.lease = lease;
        this.gate = gate;
        this.files = files;
        this.policy = new TakeOverPolicy(files.isProven(), time);
        this.standby = new StandbyPolicy(time);
        this.standbyObject = Optional.ofNullable(environment.get(Variable.GUARD_PRIMARY.name())).map(
                primary -> new StandbyObject(environment.getOrDefault(Variable.POD_NAMESPACE.name(), ""), primary));
        this.inbound = inbound;
        this.time = time;
        this.log = log;
        this.labelsHolder = Boolean.parseBoolean(environment.get(Variable.GUARD_LABELS_HOLDER.name()));
        this.hasReadinessProbe = labelsHolder && environment.containsKey(Variable.GUARD_START_MILLIS.name());
        this.mayHaveStandbys = !environment.containsKey(Variable.GUARD_JOB.name());
        this.kubeletTimeout = Duration
                .ofMillis(Long.parseLong(environment.getOrDefault(Variable.GUARD_HAND_OVER_MILLIS.name(), "0")));
        this.unready = files.hasStarted() ? files.unready() : Optional.of(AgentStartup.UNREACHABLE);
        reportReadiness();
    }

    void acquired(long epoch) {
        if (tenure.isEmpty()) {
            policy.acquired();
        }
        standby.observeHolder(false);
        tenure = Optional.of(new Tenure(epoch, time.nanos()));
        seen = Progress.STARTING;
    }

    void ended() {
        tenure = Optional.empty();
        keepsLabel = false;
        seen = Progress.NO_GATE;
    }

    /** Whether the pod may take a free lease. */
    boolean isEligible(boolean freeByPlan) throws IOException {
        if (policy.defers() || !pod.isEligible()) {
            return false;
        }
        if (standbyObject.isEmpty()) {
            return true;
        }
        PodView own = self.isPresent() ? self.orElseThrow() : pod.read(apis.timed);
        if (!own.isInStandbyObject()) {
            return true;
        }
        standby.observe(standbyObject.get().read(apis.timed), own.revision());
        return standby.mayTake(policy.isProven(), !freeByPlan);
    }

    /** Whether an older pod waits to take the lease back if this one's program fails. */
    boolean isCanary() {
        return policy.isCanary();
    }

    /** Tells the readiness probe whether to hold the pod back. It makes no request, so it also works while the API server is away. */
    synchronized void reportReadiness() throws IOException {
        Optional<String> reason = keepsLabel && hasReadinessProbe && progress() != Progress.SETTLED
                ? Optional.of(RESTARTING)
                : unready;
        if (!reported.equals(Optional.of(reason))) {
            files.setUnready(reason);
            reported = Optional.of(reason);
        }
    }

    /** Whether the gate or the program has got further since the last update, so that another is due. */
    boolean hasProgressed() {
        Progress last = seen;
        try {
            return last != Progress.WAITING && last != Progress.SETTLED && progress() != last;
        } catch (IOException _) {
            return false; // the agent reads the same file, and reports the failure
        }
    }

    /**
     * Has the kubelet stop the container, with its preStop hook and stop signal, by failing the liveness probe.
     *
     * @param successor who has asked for the hand-over. One to anybody is urgent, or the kubelet is gone
     * @return false if the gate has to stop the program
     */
    boolean stopByKubelet(String successor) {
        try {
            GateStatus status = gate.status().orElse(null);
            if (status == null || kubeletTimeout.isZero() || successor.equals(LeaseRecord.ANYBODY)) {
                return false;
            }
            if (!status.id().equals(stoppingGate)) {
                files.failLiveness(status.id());
                stoppingGate = status.id();
                stoppingSince = time.nanos();
                log.accept("handing over; the liveness probe fails so that the kubelet stops the program successor="
                        + successor);
            }
            return status.flags().contains(GateStatus.Flag.TERMINATING)
                    || time.since(stoppingSince).compareTo(kubeletTimeout) < 0;
        } catch (IOException e) {
            log.accept("cannot have the kubelet stop the program error=\"" + e.getMessage() + "\"");
            return false;
        }
    }

    /** Makes the pod's label say whether it is to get traffic. */
    void label(String previousHolder) throws IOException {
        Progress progress = progress();
        seen = progress;
        if (labelsHolder) {
            boolean holds = tenure.isPresent();
            keepsLabel = holds && (keepsLabel || progress.compareTo(Progress.READY) >= 0);
            pod.label(holds, keepsLabel, previousHolder);
        }
    }

    /** Does what else is due, after the pod has been read. */
    void update() throws IOException {
        Optional<Tenure> held = tenure;
        Progress progress = progress();
        PodView own = pod.view();
        self = Optional.of(own);
        if (standbyObject.isPresent() && (own.isInStandbyObject() || held.isEmpty())) {
            StandbyObject.Primary primary = standbyObject.get().read(apis.usual);
            edited = primary.edited();
            if (own.isInStandbyObject()) {
                standby.observe(primary, own.revision());
            }
        }
        if (held.isPresent()) {
            lead(own, held.get(), progress == Progress.SETTLED && (labelsHolder || own.isReady()));
        } else if (mayHaveStandbys) {
            follow(own, progress == Progress.WAITING);
        }
        if (policy.isProven() && !files.isProven()) {
            files.setProven();
        }
        unready = own.isInStandbyObject()
                ? standby.whyUnready(policy.isProven())
                : Optional.of(CANARY).filter(_ -> policy.isCanary());
        reportReadiness();
    }

    private void lead(PodView own, Tenure held, boolean serves) throws IOException {
        if (serves && servedEpoch != held.epoch) {
            servedEpoch = held.epoch;
            policy.served(time.since(held.since));
        }
        boolean dropsConnections = inbound.isConfirmed(own, held.epoch);
        if (dropsConnections || standby.isExcluded()) {
            Optional<LeaseRecord> record = lease.read().filter(read -> read.epoch() == held.epoch);
            if (record.isPresent() && requestSwitchover(record.get(), LeaseRecord.ANYBODY)) {
                log.accept(dropsConnections
                        ? "handing over, because connections to this pod are dropped and those to a standby are not"
                        : "stopping the program, because its workload is deleted or scaled to 0");
            }
        }
    }

    private void follow(PodView own, boolean waiting) throws IOException {
        LeaseRecord record = lease.read().orElse(null);
        if (record == null) {
            return;
        }
        String name = record.get(Field.HOLDER);
        PodView holder = name.isEmpty() || name.equals(own.name()) ? null : pod.peer(name).orElse(null);
        if (holder == null || holder.isDeleted()) {
            if (policy.isCanary() && pod.peer(fallback).filter(old -> !old.isDeleted()).isEmpty()) {
                policy.noFallback();
            }
            return;
        }
        TakeOverPolicy.Holder facts = facts(own, holder, record);
        fallback = facts.outdated() ? name : fallback;
        Request request = policy.observe(facts);
        standby.observeHolder(!facts.sameRevision() && facts.serves());
        if (!waiting || own.isDeleted() || standby.isExcluded()) {
            return;
        }
        if (request == Request.NONE) {
            Optional<String> report = inbound.report(own, holder, record.epoch());
            if (report.isPresent()) {
                log.accept("cannot connect to the holder's readiness port holder=" + name);
                pod.annotate(name, InboundCheck.ANNOTATION, report.get());
            }
            return;
        }
        if (labelsHolder) {
            pod.tryLabel(apis.usual); // a pod that could not get the traffic leaves the program where it is
        }
        if (requestSwitchover(record, request == Request.CANARY ? own.name() : LeaseRecord.ANYBODY)) {
            policy.asked(request);
            log.accept("asked the holder to hand over holder=" + name + " reason=\""
                    + (request == Request.CANARY ? "this pod has a new revision" : "it stays unready") + "\"");
        }
    }

    private TakeOverPolicy.Holder facts(PodView own, PodView holder, LeaseRecord record) {
        boolean otherObject = own.isInStandbyObject() != holder.isInStandbyObject();
        // Only the primary gets an edit or a restart by kubectl, and its pod then takes over from a standby that runs the program.
        boolean changed = otherObject && ((edited && !holder.name().equals(equalHolder))
                || own.restartRequested().isAfter(record.time(Field.ACQUIRED)));
        boolean sameRevision = own.hasSameRevision(holder) && !changed;
        equalHolder = sameRevision ? holder.name() : equalHolder;
        // An older holder's gate would stop it without its hooks. It is left to the rollout, if that can go on without a hand-over.
        boolean handsOver = own.has(Variable.GUARD_HAND_OVER_MILLIS)
                && (holder.has(Variable.GUARD_HAND_OVER_MILLIS) || !own.has(Variable.GUARD_LABELS_HOLDER));
        // Without a readiness probe of its own, a holder is unready only because of a sidecar or its node.
        boolean serves = holder.isServing() || (sameRevision && !holder.has(Variable.GUARD_START_MILLIS));
        // A label does not show that it has served: the kubelet may need several probes more to call the pod ready.
        boolean hasServed = holder.readinessChanged().isAfter(record.time(Field.ACQUIRED))
                && (!holder.has(Variable.GUARD_LABELS_HOLDER)
                        || (holder.isLabelled() && own.created().isAfter(holder.readinessChanged())));
        boolean newer = !own.isInStandbyObject() && (changed || !own.created().isBefore(holder.created()));
        return new TakeOverPolicy.Holder(record.epoch(), serves, hasServed, sameRevision,
                handsOver && !sameRevision && newer, holder.duration(Variable.GUARD_START_MILLIS));
    }

    /** A write that loses to a renewal is tried once more, as both may have the same period. */
    private boolean requestSwitchover(LeaseRecord record, String successor) throws IOException {
        Optional<LeaseRecord> current = Optional.of(record);
        for (int i = 0; i < 2 && current.filter(read -> read.epoch() == record.epoch() && !read.isFree()
                && read.get(Field.SWITCHOVER).isEmpty()).isPresent(); i++) {
            if (lease.write(current.orElseThrow().with(Field.SWITCHOVER, successor)).isPresent()) {
                return true;
            }
            current = lease.read();
        }
        return false;
    }

    private Progress progress() throws IOException {
        GateStatus status = gate.status().filter(found -> found.liveness() != Liveness.DEAD && !found.ended())
                .orElse(null);
        Tenure held = tenure.orElse(null);
        if (status == null || held == null) {
            return status != null && status.state() == State.WAITING ? Progress.WAITING : Progress.NO_GATE;
        }
        if (hasReadinessProbe || status.state() == State.WAITING) {
            return files.hasBeenReady(status.id()) ? Progress.SETTLED : Progress.STARTING;
        }
        return status.state() == State.RUNNING && time.since(held.since).compareTo(SETTLED) >= 0
                ? Progress.SETTLED
                : Progress.READY;
    }
}
