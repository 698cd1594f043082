package dev.highlander.guard.agent;

import dev.highlander.guard.agent.HolderObserver.Waiting;
import dev.highlander.guard.agent.PodLayout.Variable;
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
 * What a pod does beside holding or awaiting the lease. As the holder it labels itself once its program is ready. Otherwise its {@link HolderObserver}
 * follows the holder. It takes a free lease only as the {@link PausePolicy}, the {@link TakeOverPolicy}, the {@link StandbyPolicy} and the
 * {@link OutdatedPodCheck} allow. Call {@link #label} and {@link #update} from one thread; {@link #reportReadiness} and {@link #isCanary} are
 * thread-safe, and the other methods are the agent's.
 */
final class PodRole {
    /** How long a program without a readiness probe must run before its revision counts as working. */
    private static final Duration SETTLED = Duration.ofSeconds(1);
    private static final String CANARY = "this revision has not served yet, so the rollout keeps the previous one; see the log of the container "
            + "highlander-guard";
    private static final String NO_HOLDER = "no pod is known to run the program, and the failover waits for the outage tolerance; see the log of the container highlander-guard";
    private static final String RESTARTING = "the program is being restarted";

    private final OwnPod pod;
    private final Apis apis;
    private final LeaseObject lease;
    private final Gate gate;
    private final ProbeFiles files;
    private final TakeOverPolicy policy;
    private final StandbyPolicy standby;
    private final Optional<StandbyObject> standbyObject;
    private final OutdatedPodCheck outdatedCheck;
    private final InboundCheck inbound;
    private final HolderObserver observer;
    private final TimeSource time;
    private final Consumer<String> log;
    private final boolean labelsHolder;
    private final boolean hasReadinessProbe;
    private final boolean hasStandbys;
    private final boolean isJob;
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
    private long servedEpoch;
    /** The last epoch in which the Lease is known to have had the revision of this pod. */
    private long recordedEpoch;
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
        this.standby = new StandbyPolicy(policy::isProven, time);
        String namespace = environment.getOrDefault(Variable.POD_NAMESPACE.name(), "");
        this.standbyObject = Optional.ofNullable(environment.get(Variable.GUARD_PRIMARY.name()))
                .map(primary -> new StandbyObject(namespace, primary));
        this.outdatedCheck = new OutdatedPodCheck(namespace, log);
        this.inbound = inbound;
        this.observer = new HolderObserver(pod, lease, policy, standby, inbound, time, log);
        this.time = time;
        this.log = log;
        this.labelsHolder = Boolean.parseBoolean(environment.get(Variable.GUARD_LABELS_HOLDER.name()));
        this.hasReadinessProbe = labelsHolder && environment.containsKey(Variable.GUARD_START_MILLIS.name());
        this.hasStandbys = labelsHolder || Boolean.parseBoolean(environment.get(Variable.GUARD_STANDBYS.name()));
        this.isJob = environment.containsKey(Variable.GUARD_JOB.name());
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

    /** Whether the pod may take a lease that is free or has expired. */
    boolean isEligible(LeaseRecord record, boolean freeByPlan) throws IOException {
        Optional<String> keptFor = PausePolicy.keptFor(record, pod.name());
        if ((keptFor.isPresent() && !pod.isPeerGone(keptFor.get())) || policy.defers() || !pod.isEligible()) {
            return false;
        }
        if (!hasStandbys) {
            return true;
        }
        PodView own = self.isPresent() ? self.orElseThrow() : pod.read(apis.timed);
        if (standbyObject.isEmpty() || !own.isInStandbyObject()) {
            return !outdatedCheck.isOutdated(own, Optional.empty(), record, apis.timed);
        }
        return standby.takesLeaseNow(
                standbyFacts(own, standbyObject.get().read(apis.timed), record, apis.timed),
                !freeByPlan);
    }

    /** Whether its workload's spec asks for standbys. */
    boolean hasStandbys() {
        return hasStandbys;
    }

    /** Whether an older pod waits to take the lease back if this one's program fails. */
    boolean isCanary() {
        return policy.isCanary();
    }

    /** Whether at the last update its gate waited, or it held the lease and its program was up. */
    boolean isSettled() {
        Progress last = seen;
        return last == Progress.SETTLED || last == Progress.WAITING;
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

    /**
     * Does what else is due, after the pod has been read.
     *
     * @param claimWaits whether any of its gates waits for the lease
     * @param awaitsTolerance whether no pod can take the lease before the outage tolerance has passed
     */
    void update(boolean claimWaits, boolean awaitsTolerance) throws IOException {
        Optional<Tenure> held = tenure;
        Progress progress = progress();
        PodView own = pod.view();
        self = Optional.of(own);
        if (standbyObject.isPresent() && (own.isInStandbyObject() || held.isEmpty())) {
            StandbyObject.Primary primary = standbyObject.get().read(apis.usual);
            if (primary.stopped()) {
                boolean _ = pod.isDeleted(apis.usual); // fails if the agent has lost all its rights, which a watch outlasts
            }
            edited = primary.edited();
            if (own.isInStandbyObject()) {
                standby.observe(standbyFacts(own, primary, lease.read().orElseGet(LeaseRecord::fresh), apis.usual));
            }
        }
        boolean outdated = false;
        if (held.isPresent()) {
            lead(own, held.get(), progress == Progress.SETTLED && (labelsHolder || own.isReady()));
        } else if (!isJob || claimWaits) {
            LeaseRecord record = lease.read().orElse(null);
            if (record != null) {
                outdated = hasStandbys && !own.isInStandbyObject()
                        && outdatedCheck.isOutdated(own, Optional.empty(), record, apis.usual);
                observer.follow(own, record, outdated ? Waiting.OUTDATED : waiting(progress, claimWaits), edited);
            }
        }
        if (policy.isProven() && !files.isProven()) {
            files.setProven();
        }
        // An outdated pod stays ready, or its StatefulSet would neither update nor replace the ordinals above it.
        boolean canary = policy.isCanary() && !outdated;
        unready = awaitsTolerance && held.isEmpty()
                ? Optional.of(NO_HOLDER)
                : own.isInStandbyObject()
                        ? standby.whyUnready()
                        : Optional.of(CANARY).filter(_ -> canary);
        reportReadiness();
    }

    private StandbyPolicy.Facts standbyFacts(PodView own, StandbyObject.Primary primary, LeaseRecord record,
            KubernetesApi api) throws IOException {
        return new StandbyPolicy.Facts(StandbyPolicy.Standing.of(own, primary),
                outdatedCheck.isOutdated(own, Optional.of(primary), record, api));
    }

    private void lead(PodView own, Tenure held, boolean serves) throws IOException {
        if (serves && servedEpoch != held.epoch) {
            servedEpoch = held.epoch;
            policy.served(time.since(held.since));
        }
        if (servedEpoch == held.epoch && recordedEpoch != held.epoch && recordRevision(own, held)) {
            recordedEpoch = held.epoch;
        }
        boolean stopped = standby.mustStop();
        if (stopped || inbound.isConfirmed(own, held.epoch)) {
            // A pause does not keep a program running against its user's deletion.
            Optional<LeaseRecord> record = lease.read()
                    .filter(read -> read.epoch() == held.epoch && (stopped || !PausePolicy.isPaused(read)));
            if (record.isPresent() && new HandOverRequest(record.get(), LeaseRecord.ANYBODY).writeTo(lease)) {
                log.accept(stopped
                        ? "stopping the program, because its workload is deleted, scaled to 0 or guarded by the label"
                        : "handing over, because connections to this pod are dropped and those to a standby are not");
            }
        }
    }

    /**
     * Tells standbys that cannot watch this pod which revision has served. A pod without standbys clears the field, as old ones may be left.
     * Returns false if the Lease has changed since it was read, so that the next update has to try again.
     */
    private boolean recordRevision(PodView own, Tenure held) throws IOException {
        LeaseRecord record = lease.read().orElse(null);
        if (record == null || record.epoch() < held.epoch || !record.get(Field.HOLDER).equals(own.name())) {
            return false;
        }
        ServedRevision revision = ServedRevision.of(own);
        return revision.equals(ServedRevision.in(record)) || lease.write(revision.writeTo(record)).isPresent();
    }

    private Waiting waiting(Progress progress, boolean claimWaits) {
        if (!isJob && progress == Progress.WAITING) {
            return Waiting.AS_STANDBY;
        }
        return claimWaits ? Waiting.AS_REPLACEMENT : Waiting.NONE;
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
