package dev.highlander.workloads.internal.guard.observe;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.NetworkPolicies;
import dev.highlander.workloads.internal.cache.WorkloadMemory;
import dev.highlander.workloads.internal.guard.model.ObservedLease;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Finds the NetworkPolicies that may keep a pod's agent from the API server, once nobody has held the lease for a while. One for each term. */
final class EgressReader {
    private static final Duration MAX_AGE = Duration.ofSeconds(30);

    private final ClusterReads reads;
    private final TimeSource time;
    private final Map<WorkloadKey, Vacancy> vacancies;

    /** Since when no pod has held the lease, or when the policies were last listed. */
    private record Vacancy(long checkedAt, List<String> policies) {}

    EgressReader(ClusterReads reads, WorkloadMemory memory, TimeSource time) {
        this.reads = reads;
        this.time = time;
        this.vacancies = memory.newMap();
    }

    /** Their names. */
    List<String> read(WorkloadKey key, List<ObservedLease> leases) {
        Pod waiting = leases.stream().flatMap(lease -> lease.pods().stream()).filter(Switchover::isAtGate).findFirst()
                .orElse(null);
        if (waiting == null || leases.stream().anyMatch(lease -> lease.view().liveHolder().isPresent())) {
            vacancies.remove(key);
            return List.of();
        }
        Vacancy known = vacancies.computeIfAbsent(key, _ -> new Vacancy(time.nanos(), List.of()));
        if (time.since(known.checkedAt)
                .compareTo(known.policies.isEmpty() ? leases.getFirst().duration() : MAX_AGE) >= 0) {
            known = new Vacancy(time.nanos(), policies(waiting));
            vacancies.put(key, known);
        }
        return known.policies;
    }

    private List<String> policies(Pod pod) {
        try {
            return reads
                    .json("/apis/networking.k8s.io/v1/namespaces/" + pod.getMetadata().getNamespace()
                            + "/networkpolicies")
                    .stream().flatMap(list -> list.path("items").valueStream())
                    .filter(policy -> NetworkPolicies.restrictsEgress(policy.path("spec"),
                            pod.getMetadata().getLabels()))
                    .map(policy -> policy.at("/metadata/name").asText()).sorted().toList();
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            return List.of(); // the agent's own warning names a NetworkPolicy as a possible cause
        }
    }
}
