package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;

/**
 * Simulates Jobs whose pods randomly succeed, fail and are deleted, against a fake API server. The controller's caches
 * lag as far as its expectations allow, and it can crash between any two writes.
 */
class JobSimulationTest {
    @Property(seed = "1", tries = 300)
    void everyPodIsCountedOnceAndEveryJobEnds(@ForAll long seed) {
        Simulation simulation = new Simulation(new Random(seed));
        for (int i = 0; i < 80; i++) {
            simulation.step();
        }
        simulation.settle();
        simulation.check();
    }

    private static final class Crash extends RuntimeException {}

    private static final class Simulation {
        private final Random random;
        private final boolean endless;
        private Instant now = Instant.parse("2026-01-01T12:00:00Z");
        private long revision = 1;
        /** All versions of each object by revision; null when it was gone. */
        private final TreeMap<Long, Job> jobs = new TreeMap<>();
        private final Map<String, TreeMap<Long, @Nullable Pod>> pods = new LinkedHashMap<>();

        // The controller's memory and cache revisions.
        private JobMemory memory = JobMemory.NONE;
        private long jobsSeen = revision;
        private long podsSeen = revision;
        private int writesUntilCrash = Integer.MAX_VALUE;

        // The invariant checker's state.
        private final Set<String> everBooked = new HashSet<>();
        /** Pods whose finalizer was removed before they finished; their outcome is not counted. */
        private final Set<String> excused = new HashSet<>();

        Simulation(Random random) {
            this.random = random;
            JobSpec spec = spec();
            this.endless = spec.getCompletions() == null;
            jobs.put(revision, new JobBuilder().withNewMetadata().withName("j").withNamespace("ns").withUid("job")
                    .endMetadata().withSpec(spec).build());
        }

        private JobSpec spec() {
            boolean indexed = random.nextBoolean();
            int completions = random.nextInt(6);
            JobBuilder job = new JobBuilder().withNewSpec().withParallelism(1 + random.nextInt(4))
                    .withBackoffLimit(random.nextInt(6)).withCompletionMode(indexed ? "Indexed" : "NonIndexed")
                    .withCompletions(indexed || random.nextInt(4) > 0 ? completions : null)
                    .withPodReplacementPolicy(random.nextBoolean() ? "Failed" : "TerminatingOrFailed")
                    .withNewTemplate().withNewSpec().withRestartPolicy("Never").addNewContainer().withName("main")
                    .endContainer().endSpec().endTemplate().endSpec();
            if (indexed && random.nextBoolean()) {
                job.editSpec().withBackoffLimit(Integer.MAX_VALUE).withBackoffLimitPerIndex(random.nextInt(3))
                        .withMaxFailedIndexes(random.nextBoolean() ? random.nextInt(3) : null).endSpec();
            }
            if (indexed && random.nextInt(4) == 0) {
                job.editSpec().withNewSuccessPolicy().addNewRule().withSucceededCount(1 + completions / 2).endRule()
                        .endSuccessPolicy().endSpec();
            }
            if (random.nextInt(3) == 0) {
                job.editSpec().withNewPodFailurePolicy().addNewRule().withAction("Ignore").addNewOnPodCondition()
                        .withType("DisruptionTarget").withStatus("True").endOnPodCondition().endRule()
                        .endPodFailurePolicy().endSpec();
            }
            return job.buildSpec();
        }

        void step() {
            now = now.plusMillis(random.nextInt(8000));
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> nodeActs(random.nextInt(5) == 0);
                case 3 -> {
                    if (random.nextInt(4) == 0) {
                        boolean suspended = Boolean.TRUE.equals(job().getSpec().getSuspend());
                        put(new JobBuilder(job()).editSpec().withSuspend(!suspended).endSpec().build());
                    }
                }
                case 4 -> crash();
                default -> turn(random.nextInt(3) == 0 ? random.nextInt(5) : Integer.MAX_VALUE);
            }
        }

        /** Stops injecting faults and runs to convergence. */
        void settle() {
            put(new JobBuilder(job()).editSpec().withSuspend(false).endSpec().build());
            for (int round = 0; round < 400 && JobConditions.conclusion(job()) == null; round++) {
                now = now.plus(Duration.ofMinutes(1));
                nodeActs(false);
                turn(Integer.MAX_VALUE);
            }
        }

        void check() {
            JobStatus status = job().getStatus();
            assertThat(JobConditions.conclusion(job())).as("the job ends: %s", status).isNotNull();
            assertThat(Counts.of(status.getActive()) + Counts.of(status.getTerminating())).isZero();
            for (TreeMap<Long, @Nullable Pod> versions : pods.values()) {
                Pod last = last(versions);
                assertThat(JobPodMetadata.tracked(last)).as("still tracked: %s", last).isFalse();
                if (!everBooked.contains(uid(last)) && !excused.contains(uid(last))) {
                    boolean counted = IndexSet.parse(status.getCompletedIndexes(), 99).contains(index(last));
                    boolean ignored = PodStates.condition(last, "DisruptionTarget") != null
                            && job().getSpec().getPodFailurePolicy() != null;
                    assertThat(PodStates.isIn(last, "Succeeded") ? counted : ignored).as("forgotten: %s", last)
                            .isTrue();
                }
            }
            if (!endless && "Complete".equals(requireNonNull(JobConditions.conclusion(job())).getType())
                    && job().getSpec().getSuccessPolicy() == null) {
                assertThat(Counts.of(status.getSucceeded())).isEqualTo(job().getSpec().getCompletions());
            }
        }

        private Job job() {
            return jobs.lastEntry().getValue();
        }

        private void put(Job changed) {
            jobs.put(++revision, changed);
        }

        private static String uid(Pod pod) {
            return pod.getMetadata().getUid();
        }

        private static int index(Pod pod) {
            return JobPodMetadata.number(pod, JobPodMetadata.INDEX);
        }

        /** The last state that a pod was seen in. */
        private static Pod last(NavigableMap<Long, @Nullable Pod> versions) {
            Pod newest = versions.lastEntry().getValue();
            return newest != null ? newest : requireNonNull(versions.lowerEntry(versions.lastKey()).getValue());
        }

        private List<Pod> present(long at) {
            List<Pod> present = new ArrayList<>();
            for (TreeMap<Long, @Nullable Pod> versions : pods.values()) {
                Map.Entry<Long, @Nullable Pod> version = versions.floorEntry(at);
                if (version != null && version.getValue() != null) {
                    present.add(version.getValue());
                }
            }
            return present;
        }

        /** Randomly advances or deletes pods. */
        private void nodeActs(boolean deletes) {
            for (Pod pod : present(revision)) {
                if (deletes && random.nextInt(4) == 0) {
                    delete(uid(pod));
                }
                Pod newest = last(requireNonNull(pods.get(uid(pod))));
                boolean told = newest.getMetadata().getDeletionTimestamp() != null;
                if (PodStates.ended(newest)) {
                    continue;
                }
                String next = random.nextInt(3) == 0
                        ? told ? "Failed" : "Running"
                        : random.nextInt(3) > 0
                                ? "Succeeded"
                                : "Failed";
                PodBuilder changed = new PodBuilder(newest).editOrNewStatus().withPhase(next).withConditions(List.of())
                        .endStatus();
                if (next.equals("Failed") && random.nextInt(4) == 0) {
                    changed.editStatus().addNewCondition().withType("DisruptionTarget").withStatus("True")
                            .endCondition().endStatus();
                }
                changed.editStatus().addNewCondition().withType("Ready").withStatus("False")
                        .withLastTransitionTime(JobConditions.time(now)).endCondition().endStatus();
                store(changed.build());
            }
        }

        private void delete(String uid) {
            Pod pod = last(requireNonNull(pods.get(uid)));
            store(new PodBuilder(pod).editMetadata().withDeletionTimestamp(JobConditions.time(now)).endMetadata()
                    .build());
        }

        /** A terminating pod is removed once it has finished and has no finalizer. */
        private void store(Pod pod) {
            TreeMap<Long, @Nullable Pod> versions = requireNonNull(pods.get(uid(pod)));
            if (versions.lastEntry().getValue() == null) {
                return;
            }
            versions.put(++revision, withRevision(pod));
            if (pod.getMetadata().getDeletionTimestamp() != null && PodStates.ended(pod)
                    && pod.getMetadata().getFinalizers().isEmpty()) {
                versions.put(++revision, null);
            }
        }

        private Pod withRevision(Pod pod) {
            return new PodBuilder(pod).editMetadata().withResourceVersion("" + revision).endMetadata().build();
        }

        /** Restarts the controller, which relists. */
        private void crash() {
            memory = JobMemory.NONE;
            jobsSeen = revision;
            podsSeen = revision;
        }

        private void turn(int crashAfter) {
            writesUntilCrash = crashAfter;
            // The caches advance randomly, but at least to the controller's expectations.
            jobsSeen += (long) (random.nextDouble() * (revision - jobsSeen + 1));
            podsSeen += (long) (random.nextDouble() * (revision - podsSeen + 1));
            Job seen = jobs.floorEntry(jobsSeen).getValue();
            if (JobConditions.conclusion(seen) != null) {
                return;
            }
            long seenAt = jobs.floorKey(jobsSeen);
            try {
                JobSnapshot snapshot = new JobSnapshot(seen, present(podsSeen), memory, now);
                JobPlan plan = JobPlan.of(snapshot);
                assertThat(idle(snapshot, plan)).as("nothing is done, and nothing will ever be: %s", plan).isFalse();
                if (!staff(snapshot, plan.podChanges())) {
                    plan = JobPlan.withoutPodChanges(snapshot);
                }
                for (JobPod pod : plan.released()) {
                    write();
                    if (pod.stage() != JobPod.Stage.ENDED) {
                        excused.add(pod.uid());
                    }
                    untrack(pod.uid());
                }
                memory = memory.released(snapshot, plan);
                if (!plan.status().equals(snapshot.status()) && report(seenAt, snapshot.status(), plan.status())) {
                    memory = memory.reported(snapshot);
                }
            } catch (Crash _) {
                crash();
            }
        }

        /** Whether a job that should run has no pods whose events could wake it, and no time at which it wakes. */
        private static boolean idle(JobSnapshot snapshot, JobPlan plan) {
            return plan.podChanges().created().isEmpty() && plan.released().isEmpty()
                    && plan.status().equals(snapshot.status()) && plan.again() == null
                    && snapshot.active().isEmpty() && snapshot.terminating() == 0 && !snapshot.settings().suspended();
        }

        private void write() {
            if (writesUntilCrash-- <= 0) {
                throw new Crash();
            }
        }

        /** Returns whether all writes succeeded. A pod that has changed since it was read is not deleted as surplus. */
        private boolean staff(JobSnapshot snapshot, PodChanges podChanges) {
            for (JobPod pod : podChanges.dismissed()) {
                write();
                delete(pod.uid());
                podsSeen = revision;
            }
            for (JobPod pod : podChanges.surplus()) {
                write();
                Pod newest = requireNonNull(pods.get(pod.uid())).lastEntry().getValue();
                if (newest != null && !newest.getMetadata().getResourceVersion()
                        .equals(pod.pod().getMetadata().getResourceVersion())) {
                    return false;
                }
                excused.add(pod.uid());
                untrack(pod.uid());
                write();
                delete(pod.uid());
                podsSeen = revision;
            }
            for (int index : podChanges.created()) {
                write();
                create(snapshot, index);
                podsSeen = revision;
            }
            return true;
        }

        private void create(JobSnapshot snapshot, int index) {
            String uid = "p" + pods.size();
            Pod pod = new PodBuilder(JobPods.create(snapshot, index)).editMetadata().withName(uid).withUid(uid)
                    .withCreationTimestamp(JobConditions.time(now)).endMetadata().build();
            List<Pod> active = present(revision).stream().filter(PodStates::active).toList();
            assertThat(active.size()).as("active pods before one more").isLessThan(job().getSpec().getParallelism());
            if (index != JobPodMetadata.NONE) {
                assertThat(active).as("pods of index %s", index).noneMatch(other -> index(other) == index);
                String completed = job().getStatus() == null ? null : job().getStatus().getCompletedIndexes();
                assertThat(IndexSet.parse(completed, 99).contains(index)).as("index %s is done", index).isFalse();
            }
            TreeMap<Long, @Nullable Pod> versions = new TreeMap<>();
            pods.put(uid, versions);
            versions.put(++revision, withRevision(pod));
        }

        private void untrack(String uid) {
            TreeMap<Long, @Nullable Pod> versions = requireNonNull(pods.get(uid));
            Pod newest = versions.lastEntry().getValue();
            if (newest != null && JobPodMetadata.tracked(newest)) {
                store(new PodBuilder(newest).editMetadata().withFinalizers(List.of()).endMetadata().build());
            }
        }

        /** Writes the status with optimistic locking. */
        private boolean report(long seenAt, JobStatus before, JobStatus after) {
            write();
            if (jobs.lastKey() != seenAt) {
                return false;
            }
            Set<String> recorded = recorded(after);
            recorded.removeAll(recorded(before));
            recorded.forEach(uid -> assertThat(everBooked.add(uid)).as("%s is counted again", uid).isTrue());
            Set<String> counted = recorded(before);
            counted.removeAll(recorded(after));
            boolean indexed = after.getCompletedIndexes() != null
                    || "Indexed".equals(job().getSpec().getCompletionMode());
            int sum = Counts.of(after.getFailed()) - Counts.of(before.getFailed())
                    + (indexed ? 0 : Counts.of(after.getSucceeded()) - Counts.of(before.getSucceeded()));
            assertThat(sum).as("counted at once, of %s", counted).isEqualTo(counted.size());
            put(new JobBuilder(job()).withStatus(after).build());
            jobsSeen = revision;
            return true;
        }

        private static Set<String> recorded(JobStatus status) {
            Set<String> uids = new HashSet<>();
            var uncounted = status.getUncountedTerminatedPods();
            if (uncounted != null) {
                uids.addAll(requireNonNullElse(uncounted.getSucceeded(), List.of()));
                uids.addAll(requireNonNullElse(uncounted.getFailed(), List.of()));
            }
            return uids;
        }
    }
}
