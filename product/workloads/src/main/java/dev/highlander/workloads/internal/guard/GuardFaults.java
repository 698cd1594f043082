package dev.highlander.workloads.internal.guard;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.NetworkPolicies;
import dev.highlander.workloads.internal.LeaderContext;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out why a guarded workload is of no use although its pods run. One for each term; thread-safe for different workloads. */
public final class GuardFaults {
    static final String EGRESS_RESTRICTED = "EgressRestricted";
    private static final Duration POLICY_CACHE = Duration.ofSeconds(30);

    private final LeaderContext leader;
    private final Map<WorkloadKey, Vacancy> vacancies;

    /** Since when no pod has held the lease, or when the cause was last looked up. */
    private record Vacancy(long checkedAt, Optional<Fault> cause) {}

    public GuardFaults(LeaderContext leader) {
        this.leader = leader;
        this.vacancies = leader.memory().newMap();
    }

    /** The fault, if there is one. */
    public Optional<Fault> find(Snapshot snapshot) {
        Optional<Fault> blocked = snapshot.tracked().guard().blocked();
        if (blocked.isPresent()) {
            return blocked;
        }
        String holder = snapshot.tracked().guard().status().holder();
        List<Pod> pods = snapshot.observed().pods();
        Optional<Pod> waiting = pods.stream().filter(Switchover::isAtGate).findFirst();
        if (holder.isEmpty() && waiting.isPresent()) {
            return vacancy(snapshot.key(), waiting.get());
        }
        vacancies.remove(snapshot.key());
        // Such a pod was ready as a standby, and stays so until its probe has failed several times.
        return pods.stream()
                .filter(pod -> pod.getMetadata().getName().equals(holder) && GuardedPod.labelsHolder(pod.getSpec())
                        && new PodFacts(pod).running() && new PodFacts(pod).label(PodLayout.ROLE_LABEL).isEmpty())
                .findFirst().map(_ -> new Fault("HolderNotReady",
                        "pod " + holder + " holds the lease, and gets no traffic until its program is ready"));
    }

    private Optional<Fault> vacancy(WorkloadKey key, Pod pod) {
        long now = leader.controller().time.nanos();
        Vacancy known = vacancies.computeIfAbsent(key, _ -> new Vacancy(now, Optional.empty()));
        Duration wait = known.cause.isPresent() ? POLICY_CACHE : GuardedPod.leaseDuration(pod).orElse(POLICY_CACHE);
        if (Duration.ofNanos(now - known.checkedAt).compareTo(wait) >= 0) {
            known = new Vacancy(now, egressPolicies(pod));
            vacancies.put(key, known);
        }
        return known.cause;
    }

    private Optional<Fault> egressPolicies(Pod pod) {
        String remedy = " The guard's agent must reach the API server: allow the pod's egress to the endpoints of the Service default/kubernetes";
        try {
            List<String> names = leader.reader()
                    .json("/apis/networking.k8s.io/v1/namespaces/" + pod.getMetadata().getNamespace()
                            + "/networkpolicies")
                    .stream().flatMap(list -> list.path("items").valueStream())
                    .filter(policy -> NetworkPolicies.restrictsEgress(policy.path("spec"),
                            pod.getMetadata().getLabels()))
                    .map(policy -> policy.at("/metadata/name").asText()).sorted().toList();
            return Optional.of(String.join(", ", names)).filter(text -> !text.isEmpty())
                    .map(text -> new Fault(EGRESS_RESTRICTED, "NetworkPolicy " + text
                            + " restricts the egress of pod " + pod.getMetadata().getName() + "." + remedy));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            return Optional.empty(); // the agent's own warning names a NetworkPolicy as a possible cause
        }
    }
}
