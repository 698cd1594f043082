package dev.highlander.workloads.pipeline.cache;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.UnstartedPods;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Remembers how pods ended, from watch events: a pod may be deleted before the reconciler looks at it. Standbys watch too, so what happens between two
 * leaders is not lost. It keeps pods rather than outcomes, because the events that explain an exit may come later. Thread-safe.
 */
public final class PodExits implements ResourceEventHandler<Pod> {
    private static final int MAX_REMOVED = 1000;

    private final String tenant;
    private final Predicate<Pod> jobIsGone;
    /** A process's latest pod, if that completed. */
    private final Map<WorkloadKey, Pod> completed = new ConcurrentHashMap<>();
    /** By the uid of a Job and the id of an attempt. The inner maps are never changed. */
    private final Map<String, Map<String, Observation>> attempts = new ConcurrentHashMap<>();
    /** By the uid of a Job, those of its {@link UnstartedPods}. */
    private final Map<String, Set<String>> unstarted = new ConcurrentHashMap<>();

    /** The last attempt of the pod that each workload of another kind lost last. Guarded by this. */
    private final SequencedMap<WorkloadKey, Attempt> ofRemovedPods = new LinkedHashMap<>();

    /** The version of a pod that shows an attempt, whether the attempt had ended by then, and whether the pod is gone. */
    private record Observation(Pod pod, boolean ended, boolean removed) {}

    PodExits(String tenant, Predicate<Pod> jobIsGone) {
        this.tenant = tenant;
        this.jobIsGone = jobIsGone;
    }

    Optional<Pod> completed(WorkloadKey process) {
        return Optional.ofNullable(completed.get(process));
    }

    /** The attempts of a Job's present and past pods. */
    Stream<Attempt> attempts(Job job, UnaryOperator<Pod> explain) {
        return attempts.getOrDefault(job.getMetadata().getUid(), Map.of()).entrySet().stream()
                .flatMap(seen -> Attempts.includingUnreported(explain.apply(seen.getValue().pod), Optional.of(job))
                        .stream()
                        .filter(attempt -> attempt.id().equals(seen.getKey()))
                        .map(attempt -> seen.getValue().removed ? Attempts.afterRemoval(attempt) : attempt));
    }

    Set<String> unstartedPods(Job job) {
        return unstarted.getOrDefault(job.getMetadata().getUid(), Set.of());
    }

    public synchronized Optional<Attempt> ofRemovedPod(WorkloadKey key) {
        return Optional.ofNullable(ofRemovedPods.get(key));
    }

    public void forget(WorkloadKey process) {
        completed.remove(process);
    }

    void forgetJob(String uid) {
        attempts.remove(uid);
        unstarted.remove(uid);
    }

    @Override
    public void onAdd(Pod pod) {
        PodFacts facts = new PodFacts(pod);
        workload(pod, WorkloadKind.PROCESS).ifPresent(key -> {
            if (facts.completed()) {
                completed.put(key, pod);
            } else if (!facts.finished()) {
                completed.remove(key);
            }
        });
        observeAttempts(pod, false);
    }

    @Override
    public void onUpdate(Pod before, Pod after) {
        onAdd(after);
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        observeAttempts(pod, true);
        new MarkedObject(pod).workload()
                .filter(key -> key.kind() != WorkloadKind.CRON_JOB && new MarkedObject(pod).isOf(tenant))
                .ifPresent(key -> Attempts.current(pod).map(Attempts::afterRemoval)
                        .ifPresent(attempt -> rememberRemoved(key, attempt)));
    }

    private synchronized void rememberRemoved(WorkloadKey key, Attempt attempt) {
        ofRemovedPods.putLast(key, attempt);
        if (ofRemovedPods.size() > MAX_REMOVED) {
            ofRemovedPods.pollFirstEntry();
        }
    }

    private void observeAttempts(Pod pod, boolean removed) {
        if (workload(pod, WorkloadKind.CRON_JOB).isEmpty()) {
            return;
        }
        for (OwnerReference job : pod.getMetadata().getOwnerReferences()) {
            // First, so that no reader finds neither the attempt nor the proof that there was none.
            if (UnstartedPods.includes(pod)) {
                unstarted.computeIfAbsent(job.getUid(), _ -> ConcurrentHashMap.newKeySet())
                        .add(pod.getMetadata().getUid());
            }
            attempts.compute(job.getUid(), (_, known) -> updated(requireNonNullElse(known, Map.of()), pod, removed));
            if (removed && jobIsGone.test(pod)) {
                forgetJob(job.getUid());
            }
        }
    }

    private static Map<String, Observation> updated(Map<String, Observation> known, Pod pod, boolean removed) {
        Map<String, Observation> next = new LinkedHashMap<>(known);
        next.values()
                .removeIf(seen -> !seen.ended && seen.pod.getMetadata().getUid().equals(pod.getMetadata().getUid()));
        for (Attempt attempt : Attempts.includingUnreported(pod, Optional.empty())) {
            // A deletion does not change the outcome of an attempt that had ended.
            next.merge(attempt.id(), new Observation(pod, attempt.result().hasEnded(), removed),
                    (ended, later) -> pod.isMarkedForDeletion() || !later.ended ? ended : later);
        }
        return next;
    }

    private Optional<WorkloadKey> workload(Pod pod, WorkloadKind kind) {
        MarkedObject marked = new MarkedObject(pod);
        return marked.workload().filter(key -> key.kind() == kind && marked.isOf(tenant));
    }
}
