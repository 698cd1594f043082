package dev.highlander.workloads.internal.cache;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers how pods ended, from watch events: a pod may be deleted before the reconciler looks at it. Standbys watch too, so what happens between two
 * leaders is not lost. Thread-safe.
 */
public final class PodExits implements ResourceEventHandler<Pod> {
    private final String tenant;
    /** A process's latest pod, if that completed. */
    private final Map<WorkloadKey, Completed> completed = new ConcurrentHashMap<>();
    private final Set<String> interruptedJobs = ConcurrentHashMap.newKeySet();

    record Completed(String uid, String fingerprint) {}

    PodExits(String tenant) {
        this.tenant = tenant;
    }

    Optional<Completed> completed(WorkloadKey process) {
        return Optional.ofNullable(completed.get(process));
    }

    boolean wasInterrupted(String jobUid) {
        return interruptedJobs.contains(jobUid);
    }

    public void forget(WorkloadKey process) {
        completed.remove(process);
    }

    public void forgetJob(String uid) {
        interruptedJobs.remove(uid);
    }

    @Override
    public void onAdd(Pod pod) {
        PodFacts facts = new PodFacts(pod);
        workload(pod, WorkloadKind.PROCESS).ifPresent(key -> {
            if (facts.completed()) {
                completed.put(key, new Completed(pod.getMetadata().getUid(), facts.annotation(Marks.FINGERPRINT)));
            } else if (!facts.finished()) {
                completed.remove(key);
            }
        });
    }

    @Override
    public void onUpdate(Pod before, Pod after) {
        onAdd(after);
        PodFacts facts = new PodFacts(after);
        if (facts.exitedWithZero() && facts.interrupted() && !facts.phase().equals("Failed")
                && !new PodFacts(before).exitedWithZero()
                && workload(after, WorkloadKind.CRON_JOB).isPresent()) {
            after.getMetadata().getOwnerReferences().forEach(job -> interruptedJobs.add(job.getUid()));
        } else if (!facts.interrupted() && (facts.running() || facts.completed())) {
            // The Job has started another pod by itself.
            after.getMetadata().getOwnerReferences().forEach(job -> interruptedJobs.remove(job.getUid()));
        }
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        // Its last state came with an update.
    }

    private Optional<WorkloadKey> workload(Pod pod, WorkloadKind kind) {
        MarkedObject marked = new MarkedObject(pod);
        return marked.workload().filter(key -> key.kind() == kind && marked.isOf(tenant));
    }
}
