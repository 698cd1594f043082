package dev.highlander.workloads.guard.failover;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.host.HostProgram;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.pod.ForcedDeletion;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries the forced deletion of each holder by a dry run, so that a policy against it shows before a node is lost. It records a rejection as
 * {@link ForcedDeletion#ANNOTATION}. One for each term; thread-safe for different workloads.
 */
public final class RemovalTrial {
    private static final Logger log = LoggerFactory.getLogger(RemovalTrial.class);
    /** Policies come and go while a holder runs. */
    private static final Duration REPEAT = Duration.ofMinutes(10);
    /** The codes with which admission denies a request. */
    private static final Set<Integer> DENIALS = Set.of(400, 403, 422);
    private static final int LONGEST_MESSAGE = 500;

    private final Consumer<Pod> dryRun;
    private final BiConsumer<Pod, ObjectNode> patcher;
    private final TimeSource time;
    /** When each present holder was last tried, by its uid. */
    private final Map<WorkloadKey, Map<String, Long>> tried;

    /** The patcher sends a merge patch. */
    public RemovalTrial(Consumer<Pod> dryRun, BiConsumer<Pod, ObjectNode> patcher, WorkloadMemory memory,
            TimeSource time) {
        this.dryRun = dryRun;
        this.patcher = patcher;
        this.time = time;
        this.tried = memory.newMap();
    }

    void run(GuardSnapshot snapshot) {
        WorkloadKey key = snapshot.target().key();
        Map<String, Long> before = tried.getOrDefault(key, Map.of());
        Map<String, Long> after = new HashMap<>();
        for (ObservedLease lease : snapshot.leases()) {
            Pod holder = lease.holderPod().orElse(null);
            // Servers with host programs have no admission policies.
            if (holder == null || lease.view().state() != LeaseView.State.HELD || HostProgram.isIn(holder.getSpec())) {
                continue;
            }
            String uid = holder.getMetadata().getUid();
            Long last = before.get(uid);
            if (last != null && time.since(last).compareTo(REPEAT) < 0) {
                after.put(uid, last);
            } else if (tryAndRecord(key, holder)) {
                after.put(uid, time.nanos());
            }
        }
        tried.compute(key, (_, _) -> after.isEmpty() ? null : after);
    }

    /** Returns false if it is to be repeated at once, because the pod has changed. A warning must not fail a reconciliation. */
    private boolean tryAndRecord(WorkloadKey key, Pod holder) {
        try {
            Optional<String> denial = denial(holder);
            if (!denial.equals(
                    Optional.ofNullable(holder.getMetadata().getAnnotations().get(ForcedDeletion.ANNOTATION)))) {
                ObjectNode patch = JsonNodeFactory.instance.objectNode();
                patch.withObject("/metadata/annotations").put(ForcedDeletion.ANNOTATION, denial.orElse(null));
                patcher.accept(holder, patch);
            }
            return true;
        } catch (KubernetesClientException e) {
            if (ApiErrors.isConflict(e)) {
                return false;
            }
            log.warn("cannot tell whether a lost pod could be removed workload=\"{}\" pod={} error=\"{}\"", key,
                    holder.getMetadata().getName(), ApiErrors.message(e));
            return true;
        }
    }

    private Optional<String> denial(Pod holder) {
        try {
            dryRun.accept(holder);
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (!DENIALS.contains(e.getCode())) {
                throw e;
            }
            String message = ApiErrors.message(e).strip().replaceAll("\\s+", " ");
            return Optional.of(message.substring(0, Math.min(message.length(), LONGEST_MESSAGE)));
        }
    }
}
