package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.pod.PodGates;
import dev.highlander.guard.internal.pod.PodGates.Completion;
import dev.highlander.guard.internal.witness.WitnessSettings;
import dev.highlander.guard.lease.CrossClusterLease;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.StoreGuardLease;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Wires the parts of a pod's agent together. They start no thread, and reach the outside only through the constructor's arguments, so
 * {@link PodAgent} and the simulation run the same wiring.
 */
final class AgentParts {
    final PodRole role;
    final PodWitnesses witnesses;
    final List<GuardedContainer> containers;
    final PodGates gates;
    final Agent agent;
    private final OwnPod pod;
    private final KubernetesGuardLease lease;
    private final MainRestarts restarts;
    private final ApiServer api;
    private final String podName;
    private final String clusterName;
    private final boolean labelsHolder;
    /** Whether a pod that the workload's spec provides for may wait for the lease. */
    private final boolean hasStandbys;

    /**
     * The agent's clients of the API server, which differ in their timeouts and caching.
     *
     * @param cached may serve reads from a watch
     * @param renewal has the timeout of a renewal, as does {@code lease}
     * @param quick for a request on which the restart of a program waits
     * @param background for a request on which no running program depends
     * @param backgroundLeases by name
     */
    record ApiServer(KubernetesApi cached, KubernetesApi renewal, KubernetesApi quick, KubernetesApi background,
            LeaseObject lease, LeaseObject cachedLease, Function<String, LeaseObject> backgroundLeases) {}

    /** With a store that clusters share, the pod must also hold a lease there. */
    AgentParts(Map<String, String> environment, ApiServer api, AgentHost host, Optional<LeaseStore> shared,
            Agent.Listener listener, TimeSource time, InstantSource clock, Consumer<String> log) throws IOException {
        this.api = api;
        this.podName = required(environment, Variable.POD_NAME.name());
        checkOrdinal(environment, podName);
        this.clusterName = environment.getOrDefault(Variable.GUARD_CLUSTER.name(), "");
        String namespace = required(environment, Variable.POD_NAMESPACE.name());
        String uid = required(environment, Variable.POD_UID.name());
        String leaseName = PodLayout.leaseName(required(environment, Variable.GUARD_LEASE.name()), podName);
        Duration duration = Duration
                .ofMillis(Long.parseLong(required(environment, Variable.GUARD_LEASE_MILLIS.name())));
        Duration tolerance = Duration
                .ofMillis(Long.parseLong(environment.getOrDefault(Variable.GUARD_OUTAGE_MILLIS.name(), "0")));
        String work = environment.getOrDefault(Variable.GUARD_WORK.name(),
                environment.getOrDefault(Variable.GUARD_JOB.name(), ""));
        LeaseRecord.Candidate me = new LeaseRecord.Candidate(podName, uid,
                required(environment, Variable.NODE_NAME.name()), duration);

        this.pod = new OwnPod(api.cached, api.renewal, namespace, podName, uid, time);
        this.role = new PodRole(environment, pod, new PodRole.Apis(api.cached, api.renewal), api.cachedLease,
                host.mainGate(), host.probeFiles(), host.inboundCheck(), time, log);
        this.witnesses = new PodWitnesses(new WitnessSettings(namespace, leaseName, uid, duration, tolerance, work), me,
                api.background, api.backgroundLeases, host, time, log);
        this.lease = new KubernetesGuardLease(api.lease, me, work, this::isEligible, witnesses.protocol(), time, clock);
        GuardLease all = shared.isEmpty()
                ? lease
                : new CrossClusterLease(lease, new StoreGuardLease(shared.get(),
                        PodLayout.sharedLease(required(environment, Variable.GUARD_TENANT.name()), namespace,
                                leaseName),
                        required(environment, Variable.GUARD_CLUSTER.name()) + "/" + podName, duration, time, clock));
        PodGates.Settings settings = gateSettings(environment, duration);
        this.containers = settings.containers();
        this.labelsHolder = isSet(environment, Variable.GUARD_LABELS_HOLDER);
        this.hasStandbys = role.hasStandbys() || (shared.isPresent() && settings.containers().size() == 1);
        this.gates = new PodGates(settings, host::gate, host.memory("claim"), host::newClaim,
                () -> shared.isPresent() || isAnotherPod(lease.previousHolder()), time);
        // The shared store gives an epoch only with a new claim.
        this.restarts = new MainRestarts(gates, new RestartEvidence(),
                shared.isPresent() ? _ -> {} : lease::requestEpochAbove, time, log);
        this.agent = new Agent(gates, new PodLease(all, pod, () -> role.stopByKubelet(lease.successor()), time),
                duration, Duration.ZERO, time, listener);
    }

    /** Passes the grant on to the gates, and returns whether the main container is restarting. */
    boolean keepGates() throws IOException {
        gates.refresh();
        role.reportReadiness();
        return restarts.step();
    }

    void labelPod() throws IOException {
        role.label(lease.previousHolder());
    }

    /** Updates the pod's role, or retires the agent of a deleted pod. */
    void keepPod() throws IOException {
        if (pod.abandoned(!lease.successor().isEmpty())) {
            agent.retire();
            throw new IOException("the pod was deleted; its program is stopped and not started again");
        }
        role.update(gates.current().filter(claim -> claim.state() == GateStatus.State.WAITING).isPresent(),
                witnesses.protocol().awaitsTolerance());
    }

    /** A pod that {@code kubectl scale} has added to such a set has other volumes, so it would take over with other data. */
    static void checkOrdinal(Map<String, String> environment, String pod) throws IOException {
        String ordinal = environment.get(Variable.GUARD_ORDINAL.name());
        if (ordinal != null && !PodLayout.hasOrdinal(pod, ordinal)) {
            throw new IOException("pod " + pod + " has no lease, because its StatefulSet was injected for ordinal "
                    + ordinal + " alone; scale it back to 1, then inject it again with the replicas that you want");
        }
    }

    private static PodGates.Settings gateSettings(Map<String, String> environment, Duration lease) {
        Completion completion = !environment.getOrDefault(Variable.GUARD_WORK.name(), "").isEmpty()
                ? Completion.MAIN
                : environment.getOrDefault(Variable.GUARD_JOB.name(), "").isEmpty() ? Completion.NEVER : Completion.ALL;
        return new PodGates.Settings(GuardedContainer.parse(environment.getOrDefault(Variable.GUARD_GATES.name(), "")),
                lease, completion, isSet(environment, Variable.GUARD_RESTARTS_STANDBY));
    }

    private boolean isEligible() throws IOException {
        return role.isEligible(lease.lastRecord().orElseThrow(), lease.isFreeByPlan());
    }

    /** A shared store names a holder as {@code CLUSTER/POD}. */
    boolean isAnotherPod(String holder) {
        return !holder.isEmpty() && !holder.equals(LeaseRecord.ANYBODY) && !holder.equals(podName)
                && !holder.equals(clusterName + "/" + podName);
    }

    private static boolean isSet(Map<String, String> environment, Variable variable) {
        return Boolean.parseBoolean(environment.get(variable.name()));
    }

    static String required(Map<String, String> environment, String name) throws IOException {
        String value = environment.get(name);
        if (value == null || value.isEmpty()) {
            throw new IOException(
                    "the variable " + name + " is not set; the agent runs only in a pod that Highlander has guarded");
        }
        return value;
    }

    private final class RestartEvidence implements MainRestarts.Evidence {
        @Override
        public Optional<LeaseRecord> lease() {
            return lease.lastRecord();
        }

        @Override
        public boolean othersWait() {
            return hasStandbys || role.isCanary();
        }

        @Override
        public boolean isDeleted() throws IOException {
            return pod.isDeleted(api.quick);
        }

        @Override
        public void checkTraffic() throws IOException {
            if (labelsHolder) {
                pod.tryLabel(api.quick);
            }
        }
    }
}
