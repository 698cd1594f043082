package dev.highlander.workloads;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.guard.GuardRights;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates the Leases of guarded workloads and their agents' rights. A WorkloadRecord owns the rights, so they go with it. A Lease stays, as it holds the last
 * epoch. One for each term; thread-safe for different workloads.
 */
final class GuardProvisioner {
    /** How often the rights are created again while nobody holds the lease, in case somebody has deleted them. */
    private static final Duration REPAIR = Duration.ofSeconds(30);

    private final WorkloadView view;
    private final DesiredStates desiredStates;
    private final Renderings renderings;
    private final Records records;
    private final Applier applier;
    private final GuardStates states;
    private final TimeSource time;
    private final Map<WorkloadKey, Written> written = new ConcurrentHashMap<>();

    private record Written(List<HasMetadata> rights, long at) {}

    GuardProvisioner(WorkloadView view, DesiredStates desiredStates, Renderings renderings, Records records,
            Applier applier, GuardStates states, TimeSource time) {
        this.view = view;
        this.desiredStates = desiredStates;
        this.renderings = renderings;
        this.records = records;
        this.applier = applier;
        this.states = states;
        this.time = time;
    }

    /** Creates what a workload's guard needs, or removes it once no pod needs it. */
    void provide(WorkloadKey key) {
        DesiredState desired = desiredStates.of(key);
        List<Pod> pods = view.podsOf(key).stream()
                .filter(pod -> GuardedPod.isGuarded(pod.getSpec()) && !new PodFacts(pod).ended()).toList();
        WorkloadRecord blank = records.guardOwner(key);
        Optional<WorkloadRecord> owner = view.record(key.namespace(), blank.getMetadata().getName());
        if (desired instanceof DesiredState.Run(Workload workload)
                && workload.spec().orElseThrow().template().guard().isPresent()) {
            GuardSettings settings = renderings.guard(workload).orElseThrow();
            // Ordinals that are being scaled away renew until they have stopped.
            int ordinals = workload.spec().orElseThrow() instanceof PersistentSpec set
                    ? Math.max(set.replicas(), highestOrdinal(pods) + 1)
                    : 1;
            create(key, settings, ordinals,
                    owner.map(HasMetadata.class::cast).or(() -> applier.look(blank)).orElseGet(() -> {
                        prepareLeases(key, GuardRights.leases(settings, ordinals), pods.isEmpty());
                        return applier.create(blank);
                    }));
        } else if (!(desired instanceof DesiredState.Flawed) && pods.isEmpty() && owner.isPresent()) {
            applier.delete(owner.get());
            written.remove(key);
            states.forget(key);
        }
    }

    private void create(WorkloadKey key, GuardSettings settings, int ordinals, HasMetadata owner) {
        List<HasMetadata> rights = GuardRights.of(settings, ordinals,
                new ObjectMetaBuilder().withNamespace(key.namespace()).addNewOwnerReference()
                        .withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
                        .withName(owner.getMetadata().getName()).withUid(owner.getMetadata().getUid())
                        .endOwnerReference().build());
        Written last = written.get(key);
        if (last != null && last.rights.equals(rights)
                && (!states.holder(key).isEmpty() || time.since(last.at).compareTo(REPAIR) < 0)) {
            return;
        }
        for (HasMetadata object : rights) {
            applier.createUnlessPresent(object, object instanceof Role);
        }
        written.put(key, new Written(rights, time.nanos()));
    }

    /** For a workload that had no guard until now. Only then is a missing Lease known to have no holder. */
    private void prepareLeases(WorkloadKey key, List<String> names, boolean nothingRuns) {
        for (String name : names) {
            try {
                LeaseObject lease = applier.lease(key.namespace(), name);
                Optional<LeaseRecord> next = lease.read().map(old -> old.with(Field.COMPLETED, ""))
                        .or(() -> Optional.of(LeaseRecord.fresh()).filter(_ -> nothingRuns));
                if (next.isPresent() && lease.write(next.get()).isEmpty()) {
                    throw new KubernetesClientException("Lease " + name + " has just changed", 409, null);
                }
            } catch (IOException e) {
                throw ClientApi.unchecked(key.namespace() + "/" + name, e);
            }
        }
    }

    private static int highestOrdinal(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getName().replaceFirst(".*-", ""))
                .filter(ordinal -> ordinal.matches("[0-9]{1,5}")).mapToInt(Integer::parseInt).max().orElse(-1);
    }
}
