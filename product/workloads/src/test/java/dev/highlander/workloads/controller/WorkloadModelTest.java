package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Drives the real reconciler with random edits, exits, evictions, deletions, hand-overs, clock jumps and restores. No program ever runs twice at once; after each burst every
 * program runs again, and a workload is healthy only if it runs. A seed fixes the operations, not the interleaving of threads.
 *
 * <p>{@link BacklogModel} does the same with backfills, suspensions, edited schedules, cancellations and quotas.
 *
 * <p>More seeds: {@code scripts/it WorkloadModelTest -Dhighlander.seeds=100}.
 */
@Timeout(600)
@Tag("integration")
class WorkloadModelTest {
    private static final int BURSTS = 6;
    private static final int OPERATIONS = 8;

    static LongStream seeds() {
        return LongStream.rangeClosed(1,
                Long.getLong("highlander.seeds", Boolean.getBoolean("highlander.long") ? 3 : 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aWorkloadNeverRunsTwiceEventuallyRunsAndIsHealthyOnlyThen(long seed) throws InterruptedException {
        List<String> history = new ArrayList<>();
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            Model model = new Model(cluster, new Random(seed), history);
            for (int burst = 0; burst < BURSTS; burst++) {
                model.converge();
                if (burst % 2 == 1) {
                    model.restoreOrJumpClock();
                    model.converge();
                }
                model.disturb();
            }
            model.converge();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + history, e);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("long")
    void eachOwedTimeRunsOnceOrIsCancelledInOrder(long seed) throws InterruptedException {
        checkBacklog(seed, false);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("long")
    void aDelayedRetryRunsOnceBeforeTheNextOwedTime(long seed) throws InterruptedException {
        checkBacklog(seed, true);
    }

    private static void checkBacklog(long seed, boolean delayedRetry) throws InterruptedException {
        List<String> history = new ArrayList<>();
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            BacklogModel model = new BacklogModel(cluster, new Random(seed), delayedRetry);
            for (int i = 0; i < BURSTS * OPERATIONS; i++) {
                history.add(model.operate());
                model.settle();
            }
            model.drain();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + history, e);
        }
    }

    /** A program and the workload that is to run it. */
    private static final class Entry {
        private final String program;
        private final boolean inFile;
        private WorkloadKind kind;
        private String name;
        private String namespace = "default";
        private String image = "app:0";

        Entry(String program, WorkloadKind kind, boolean inFile) {
            this.program = program;
            this.name = program;
            this.kind = kind;
            this.inFile = inFile;
        }

        String spec() {
            return "image: '%s', args: [%s], gracePeriod: %s, ".formatted(image, program, inFile ? "0s" : "30s")
                    + switch (kind) {
                        case PROCESS -> "maxRestarts: -1";
                        case CRON_JOB -> "schedule: '*/10 * * * *', concurrencyPolicy: Replace, restartPolicy: Never";
                        case SERVICE, PERSISTENT -> "replicas: 1";
                    };
        }
    }

    private static final class Model {
        private final WorkloadCluster cluster;
        private final Random random;
        private final List<String> history;
        private final List<Entry> entries = new ArrayList<>();
        /** The guarantee does not cover a program that is swapped and changed at once. */
        private boolean swapped;

        Model(WorkloadCluster cluster, Random random, List<String> history) {
            this.cluster = cluster;
            this.random = random;
            this.history = history;
            for (WorkloadKind kind : WorkloadKind.values()) {
                entries.add(new Entry("file-" + kind, kind, true));
                entries.add(new Entry("resource-" + kind, kind, false));
            }
            entries.forEach(this::write);
            cluster.lead();
            cluster.standby();
        }

        void disturb() {
            swapped = false;
            cluster.kubelet.slowToStop(random.nextInt(4) > 0);
            for (int i = 0; i < OPERATIONS; i++) {
                Entry entry = entries.get(random.nextInt(entries.size()));
                history.add(entry.program + " " + (i == 0 ? move(entries.get(2 * random.nextInt(4))) : operate(entry)));
                cluster.kubelet.sync();
            }
            cluster.idle();
        }

        void restoreOrJumpClock() {
            if (random.nextInt(3) == 0) {
                history.add("the leader's clock is a day ahead for a while");
                cluster.skew(Duration.ofDays(1));
                cluster.idle();
                cluster.skew(Duration.ZERO);
                cluster.pass(Duration.ofDays(1));
                // Only a schedule that goes on brings these back.
                entries.stream().filter(entry -> entry.kind == WorkloadKind.CRON_JOB)
                        .forEach(entry -> cluster.kubelet.running(entry.program)
                                .forEach(pod -> cluster.kubelet.exit(pod, 0)));
                return;
            }
            Entry entry = entries.get(2 * random.nextInt(4) + 1);
            long epochOffset = random.nextBoolean() ? 0 : 100;
            history.add(entry.program + " is restored with epochs +" + epochOffset);
            Backup backup = Backup.of(cluster, entry.kind, entry.name);
            cluster.delete(entry.kind, entry.name);
            backup.restore(epochOffset);
        }

        private String operate(Entry entry) {
            List<Pod> pods = cluster.kubelet.running(entry.program);
            return switch (random.nextInt(8)) {
                case 0 -> {
                    pods.forEach(pod -> cluster.kubelet.exit(pod, 1));
                    yield "crashes";
                }
                case 1 -> {
                    pods.forEach(cluster.kubelet::evict);
                    yield "is evicted";
                }
                case 7 -> {
                    pods.forEach(cluster::evictForStorage);
                    yield "is evicted for storage";
                }
                case 2, 3 -> {
                    pods.forEach(pod -> cluster.client.resource(pod).delete());
                    yield "is deleted";
                }
                case 4 -> {
                    cluster.stopLeader();
                    cluster.lead();
                    cluster.standby();
                    yield "sees a hand-over";
                }
                default -> {
                    if (entry.inFile && swapped) {
                        yield "stays";
                    }
                    entry.image = random.nextInt(4) == 0 ? "missing" : "app:" + history.size();
                    write(entry);
                    yield "gets image " + entry.image;
                }
            };
        }

        private String move(Entry entry) {
            Entry other = entries.get(2 * random.nextInt(4));
            int how = random.nextInt(5);
            switch (how) {
                case 0 -> {
                    entry.name = "renamed-" + history.size();
                    entry.image = "app:" + history.size();
                }
                case 1 -> entry.namespace = entry.namespace.equals("default") ? "kube-public" : "default";
                case 2 -> entry.kind = List.of(WorkloadKind.values()).get(random.nextInt(4));
                case 3 -> {
                    WorkloadKey key = new WorkloadKey(entry.kind, entry.namespace, entry.name);
                    entry.kind = other.kind;
                    entry.namespace = other.namespace;
                    entry.name = other.name;
                    other.kind = key.kind();
                    other.namespace = key.namespace();
                    other.name = key.name();
                }
                default -> entry.image = "app:" + history.size();
            }
            swapped = how == 3;
            write(entry);
            return "sees " + entry.program + " become " + entry.kind + " " + entry.namespace + "/" + entry.name
                    + (swapped ? " by a swap" : "");
        }

        private void write(Entry changed) {
            if (changed.inFile) {
                cluster.configure(entries.stream().filter(entry -> entry.inFile)
                        .map(entry -> Workloads.of(entry.kind,
                                "{name: %s, namespace: %s, %s}".formatted(entry.name, entry.namespace, entry.spec())))
                        .toArray(Workload[]::new));
            } else {
                cluster.apply(changed.kind, changed.name, changed.spec());
            }
        }

        void converge() {
            cluster.kubelet.slowToStop(false);
            cluster.until("every program runs as written, and status agrees", () -> {
                if (!cluster.reelectIfFenced() && entries.stream().allMatch(this::isSettled)) {
                    return true;
                }
                cluster.pass(Duration.ofSeconds(10));
                stopRunsOfRemovedJobs();
                return false;
            });
            assertThat(cluster.kubelet.overlaps()).isEmpty();
        }

        /** These programs never end by themselves. */
        private void stopRunsOfRemovedJobs() {
            for (WorkloadReport removed : cluster.leader().queries().stoppingReports()) {
                try {
                    cluster.leader().orders().stop(removed.key(), Optional.empty());
                } catch (OrderRefusedException | KubernetesClientException _) {
                    // It is no job, or its run has just ended.
                }
            }
        }

        private boolean isSettled(Entry entry) {
            List<String> images = cluster.kubelet.running(entry.program).stream()
                    .map(pod -> pod.getSpec().getContainers().getFirst().getImage()).toList();
            WorkloadStatus status = cluster.status(entry.name);
            // A cron job that runs may still be unhealthy for a time that it missed.
            return entry.image.equals("missing")
                    ? images.isEmpty() && !status.healthy()
                    : images.equals(List.of(entry.image))
                            && (entry.kind == WorkloadKind.CRON_JOB ? status.activeJobs() == 1 : status.healthy());
        }
    }
}
