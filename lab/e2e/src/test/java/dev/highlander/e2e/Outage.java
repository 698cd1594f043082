package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.Changes.Change;
import dev.highlander.e2e.CommitClient.Commit;
import dev.highlander.e2e.csi.Disk;
import dev.highlander.e2e.csi.Disk.Operation;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The time from a fault until a client commits to a newly started PostgreSQL, split at each step that was seen in between. */
record Outage(String name, Instant start, String oldPodUid, Changes<Pod> pods, Changes<Lease> leases, Disk disk,
        CommitClient client, Duration lease) {
    private static final String POD_UID = "guard.highlander.plexobject.io/pod-uid";

    private record Step(String name, Instant time) {}

    /** Returns within milliseconds of the removal. */
    void awaitOldPodRemoved() {
        await("the old pod is removed").pollInterval(Duration.ofMillis(5)).until(() -> oldPodRemoved().isPresent());
    }

    /** Waits three minutes, which is half of what Kubernetes alone needs to detach from a lost node. */
    void awaitEnd() {
        awaitEnd(Duration.ofMinutes(3));
    }

    /** Reports the parts, also if it does not end in time. */
    void awaitEnd(Duration bound) {
        try {
            await("the end of: " + name).atMost(bound).untilAsserted(
                    () -> assertThat(firstCommit()).as("a commit; last error: %s", client.lastError()).isPresent());
        } finally {
            report();
        }
    }

    boolean hasEnded() {
        return firstCommit().isPresent();
    }

    /** Prints one line, and adds it to {@code outages.txt} among the logs. */
    void report() {
        StringJoiner parts = new StringJoiner(", ");
        Instant previous = start;
        for (Step step : steps()) {
            parts.add(step.name + " +" + seconds(previous, step.time));
            previous = step.time;
        }
        String line = name + ": "
                + firstCommit().map(end -> seconds(start, end) + " s, " + seconds(lastCommitBefore(end), end)
                        + " s without a commit").orElse("no commit")
                + " (" + parts + ")\n";
        System.out.print(line);
        try {
            Files.writeString(Path.of(System.getProperty("e2e.logs"), "outages.txt"), line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        leaseEnd().ifPresent(steps::add);
        add(steps, "old pod removed", oldPodRemoved());
        add(steps, "new pod scheduled", newPod(pod -> pod.getSpec().getNodeName() != null));
        add(steps, "detached", first(Operation.DETACH));
        add(steps, "attached", first(Operation.ATTACH));
        add(steps, "mounted", first(Operation.PUBLISH));
        add(steps, "lease acquired", leases.first(start, change -> isHeld(change.object()) && !isOld(change.object())));
        add(steps, "ready", newPod(Readiness::isPodReady));
        add(steps, "first commit", firstCommit());
        steps.sort(Comparator.comparing(Step::time));
        return steps;
    }

    private static void add(List<Step> steps, String name, Optional<Instant> time) {
        time.ifPresent(seen -> steps.add(new Step(name, seen)));
    }

    /** The old pod's release, or one duration after its last renewal if that is sooner. */
    private Optional<Step> leaseEnd() {
        // The leader writes the last heartbeat that it has heard into the Lease that it frees.
        Optional<Step> expiry = leases.all().reversed().stream().map(Change::object)
                .filter(seen -> !isHeld(seen) || isOld(seen)).findFirst()
                .map(seen -> new Step("lease expired", seen.getSpec().getRenewTime().toInstant().plus(lease)));
        Optional<Step> release = leases.first(start, change -> !isHeld(change.object()))
                .map(time -> new Step("lease released", time));
        return Stream.concat(expiry.stream(), release.stream()).min(Comparator.comparing(Step::time));
    }

    private static boolean isHeld(Lease lease) {
        String holder = lease.getSpec() == null ? null : lease.getSpec().getHolderIdentity();
        return holder != null && !holder.isEmpty();
    }

    private boolean isOld(Lease lease) {
        return oldPodUid.equals(lease.getMetadata().getAnnotations().get(POD_UID));
    }

    private Optional<Instant> oldPodRemoved() {
        return pods.first(start,
                change -> change.removed() && oldPodUid.equals(change.object().getMetadata().getUid()));
    }

    private Optional<Instant> newPod(Predicate<Pod> condition) {
        return pods.first(start,
                change -> !oldPodUid.equals(change.object().getMetadata().getUid()) && condition.test(change.object()));
    }

    private Optional<Instant> first(Operation operation) {
        return disk.events().stream().filter(event -> event.operation() == operation).map(Disk.Event::time)
                .filter(start::isBefore).findFirst();
    }

    private Optional<Instant> firstCommit() {
        return client.commits().stream().filter(commit -> commit.serverStart().isAfter(start))
                .map(Commit::acknowledged).findFirst();
    }

    private Instant lastCommitBefore(Instant end) {
        return client.commits().reversed().stream().map(Commit::acknowledged).filter(end::isAfter).findFirst()
                .orElse(start);
    }

    private static String seconds(Instant from, Instant to) {
        return String.format(Locale.ROOT, "%.1f", Duration.between(from, to).toMillis() / 1000.0);
    }
}
