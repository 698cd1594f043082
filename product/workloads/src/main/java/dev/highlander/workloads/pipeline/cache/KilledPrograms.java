package dev.highlander.workloads.pipeline.cache;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.MarkedObject;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.Map;

/**
 * Remembers the workers whose last stop ended with a kill after the grace period. Only watch events show that, because the pod is removed a moment
 * later. A run has its kill in its history instead. Thread-safe.
 */
public final class KilledPrograms implements ResourceEventHandler<Pod> {
    /** What a status and {@code --wait} say of such a worker. */
    public static final String NOTE = "its last program did not end within its grace period, and was killed";

    private final String tenant;
    private final Map<WorkloadKey, String> podUids;

    KilledPrograms(String tenant, WorkloadMemory memory) {
        this.tenant = tenant;
        this.podUids = memory.newMap();
    }

    /** The uid of the pod whose program was killed; empty if the last stop needed no kill. */
    public String podOf(WorkloadKey key) {
        return podUids.getOrDefault(key, "");
    }

    @Override
    public void onAdd(Pod pod) {
        observe(pod, false);
    }

    @Override
    public void onUpdate(Pod before, Pod after) {
        observe(after, false);
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        observe(pod, true);
    }

    private void observe(Pod pod, boolean removed) {
        MarkedObject marked = new MarkedObject(pod);
        WorkloadKey key = removed || pod.isMarkedForDeletion() ? marked.workload().orElse(null) : null;
        if (key == null || key.kind() == WorkloadKind.CRON_JOB || !marked.isOf(tenant)) {
            return;
        }
        if (wasKilled(pod)) {
            podUids.put(key, pod.getMetadata().getUid());
        } else if (removed) {
            podUids.remove(key);
        }
    }

    private static boolean wasKilled(Pod pod) {
        if (pod.getStatus() == null) {
            return false;
        }
        for (ContainerStatus container : pod.getStatus().getContainerStatuses()) {
            ContainerState state = container.getState();
            if (state != null && state.getTerminated() != null
                    && String.valueOf(state.getTerminated().getMessage()).contains(HostProgram.KILLED)) {
                return true;
            }
        }
        return false;
    }
}
