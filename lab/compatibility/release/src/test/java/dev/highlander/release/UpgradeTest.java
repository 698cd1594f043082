package dev.highlander.release;

import static dev.highlander.release.Workloads.names;
import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release runs workloads of every kind with real processes, and the working tree takes over. */
@Tag("integration")
class UpgradeTest {
    private static final String PROGRAM = "highlander.plexobject.io/program";
    /** These name the leader, so their values change with it. */
    private static final Set<String> LEADER_MARKS = Set.of("controller-id", "highlander.plexobject.io/epoch");
    private static final List<Class<? extends HasMetadata>> KINDS = List.of(Pod.class, Deployment.class,
            ReplicaSet.class, StatefulSet.class, ControllerRevision.class, CronJob.class, Job.class, Service.class,
            PersistentVolumeClaim.class);
    /** How long a new leader must report every workload as healthy before the cluster is compared. */
    private static final Duration OBSERVATION = Duration.ofSeconds(3);

    private Cluster cluster;
    private Workloads workloads;

    /** What the release left, which an upgrade must keep. */
    private record Before(SortedSet<String> objects, SortedSet<String> marks, Map<String, Integer> starts,
            Map<String, String> phases, Inventory status, long epoch) {}

    @BeforeEach
    void writeConfig(@TempDir Path directory) throws IOException {
        cluster = new Cluster(directory);
        workloads = new Workloads(directory);
        workloads.writeConfig(cluster.config());
    }

    @AfterEach
    void stop() {
        workloads.close();
    }

    @Test
    void aNewControllerRestartsNoPodOfTheLatestRelease() throws Exception {
        Build build = Release.LATEST.build();
        Map<String, List<String>> timelines = new TreeMap<>();
        try (Child _ = cluster.up(Build.current(), "--controllers", 0); KubernetesClient client = cluster.client()) {
            Before before;
            try (Child old = cluster.controller(build, "old")) {
                ConsoleClient console = new ConsoleClient(old);
                run(console, client);
                // From here on, only their WorkloadRecords say that these have completed.
                awaitLong().untilAsserted(() -> assertThat(
                        client.resources(WorkloadRecord.class).inNamespace("default").list().getItems())
                        .filteredOn(record -> !record.getSpec().completion().fingerprint().isEmpty()).hasSize(2));
                names("done").forEach(name -> pods(client, name).forEach(pod -> client.resource(pod).delete()));
                awaitLong().until(() -> names("done").stream().allMatch(name -> pods(client, name).isEmpty()));
                for (String name : names("done")) {
                    timelines.put(name, awaitStoredTimeline(name, console, client));
                }
                before = observe(console, client);
            }
            try (Child next = cluster.controller(Build.current(), "next")) {
                ConsoleClient console = new ConsoleClient(next);
                assertUndisturbed(before, console, client);
                for (Map.Entry<String, List<String>> stored : timelines.entrySet()) {
                    assertThat(console.timeline(stored.getKey()))
                            .as("the timeline of %s, whose pod is gone", stored.getKey()).isEqualTo(stored.getValue());
                }
            }
        }
    }

    @Test
    @Tag("long")
    void aNewUpAdoptsEveryPodAndReplacesItOnceAtARestart() throws Exception {
        Before before;
        try (Child old = cluster.up(Release.LATEST.build()); KubernetesClient client = cluster.client()) {
            before = run(new ConsoleClient(old), client);
            old.kill();
        }
        try (Child up = cluster.up(Build.current()); KubernetesClient client = cluster.client()) {
            ConsoleClient console = new ConsoleClient(up);
            assertUndisturbed(before, console, client);

            List<String> replaced = names("daemon", "always", "service", "rolling", "set");
            for (String name : replaced) {
                console.post(name, "restart");
            }
            assertReplacedOnce(replaced, before, console, client);
        }
    }

    /** Waits until the release runs everything, including one run of each cron job. */
    private Before run(ConsoleClient console, KubernetesClient client) throws Exception {
        workloads.createResources(client);
        awaitLong().untilAsserted(() -> assertHealthy(console));
        for (String cron : names("cron")) {
            console.post(cron, "run");
        }
        Map<String, Integer> starts = new TreeMap<>();
        names("daemon", "always", "done", "cron", "service", "set").forEach(name -> starts.put(name, 1));
        names("rolling").forEach(name -> starts.put(name, 2));
        awaitLong().untilAsserted(() -> {
            assertThat(workloads.starts()).isEqualTo(starts);
            assertThat(names("done")).extracting(phases(console)::get).containsOnly("Completed");
            assertThat(names("cron"))
                    .allSatisfy(cron -> assertThat(pods(client, cron)).anyMatch(Readiness::isPodReady));
            assertHealthy(console);
        });
        return observe(console, client);
    }

    /** For a process that has completed. */
    private static List<String> awaitStoredTimeline(String workload, ConsoleClient console, KubernetesClient client)
            throws IOException, InterruptedException {
        awaitLong().untilAsserted(() -> assertThat(
                client.resources(WorkloadRecord.class).inNamespace("default").list().getItems())
                .filteredOn(record -> record.getMetadata().getName().startsWith("timeline.process." + workload + "."))
                .flatExtracting(record -> record.getSpec().timeline()).extracting(RunHistory.Period::state)
                .containsExactly("ENDED"));
        List<String> timeline = console.timeline(workload);
        assertThat(timeline).hasSize(1);
        return timeline;
    }

    private Before observe(ConsoleClient console, KubernetesClient client) throws Exception {
        return new Before(objects(client), marks(client), workloads.starts(), phases(console), status(console),
                console.json("/status").path("epoch").asLong());
    }

    private void assertUndisturbed(Before before, ConsoleClient console, KubernetesClient client) throws Exception {
        awaitLong().until(() -> console.json("/status").path("isLeader").asBoolean());
        awaitLong().during(OBSERVATION).untilAsserted(() -> assertHealthy(console));
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(console.json("/status").path("epoch").asLong()).isGreaterThan(before.epoch());
        SortedSet<String> objects = objects(client);
        softly.assertThat(difference(before.objects(), objects)).as("objects that are gone").isEmpty();
        // A suspended service has no pod to lose, so it may take the new rendering at once, in an empty ReplicaSet.
        softly.assertThat(difference(objects, before.objects())).as("new objects")
                .allMatch(object -> object.matches("ReplicaSet [a-z]+-suspended-.*"));
        softly.assertThat(workloads.starts()).as("starts of scripts").isEqualTo(before.starts());
        softly.assertThat(phases(console)).isEqualTo(before.phases());
        softly.assertThat(difference(before.marks(), marks(client))).as("lost labels and annotations")
                .allMatch(mark -> mark.matches("Deployment [a-z]+-suspended deployment.kubernetes.io/revision=1"));
        softly.assertThat(before.status().breaksIn(status(console))).as("status fields and metrics").isEmpty();
        softly.assertAll();
    }

    private void assertReplacedOnce(List<String> replaced, Before before, ConsoleClient console,
            KubernetesClient client) throws IOException {
        Map<String, Integer> starts = new TreeMap<>(before.starts());
        replaced.forEach(name -> starts.computeIfPresent(name, (_, replicas) -> 2 * replicas));
        awaitLong().untilAsserted(() -> {
            assertThat(replaced.stream().filter(name -> pods(client, name).isEmpty()
                    || !pods(client, name).stream().allMatch(pod -> hasNewRendering(pod) && Readiness.isPodReady(pod))))
                    .as("workloads without ready pods of the new rendering").isEmpty();
            assertThat(workloads.starts()).allSatisfy(
                    (name, count) -> assertThat(count).as(name).isGreaterThanOrEqualTo(starts.get(name)));
            assertHealthy(console);
        });
        assertThat(workloads.starts()).as("starts of scripts").isEqualTo(starts);
    }

    private static void assertHealthy(ConsoleClient console) throws IOException, InterruptedException {
        assertThat(console.workloads())
                .containsOnlyKeys(names("daemon", "always", "done", "cron", "service", "rolling", "suspended", "set"))
                .allSatisfy((_, status) -> assertThat(status.path("healthy").asBoolean()).as("%s", status).isTrue());
    }

    private static Map<String, String> phases(ConsoleClient console) throws IOException, InterruptedException {
        Map<String, String> phases = new TreeMap<>();
        console.workloads().forEach((name, status) -> phases.put(name, status.path("phase").asText()));
        return phases;
    }

    private static List<String> difference(Set<String> all, Set<String> without) {
        return all.stream().filter(item -> !without.contains(item)).toList();
    }

    /** What only a running controller shows: the details of each kind of workload, and that its gauges are served. */
    private static Inventory status(ConsoleClient console) throws IOException, InterruptedException {
        Inventory inventory = new Inventory();
        for (Map.Entry<String, JsonNode> workload : console.workloads().entrySet()) {
            inventory.addFields(workload.getKey(), workload.getValue());
        }
        console.get("/metrics").lines().filter(line -> line.matches("# TYPE .* gauge")).forEach(inventory::add);
        return inventory;
    }

    private static SortedSet<String> objects(KubernetesClient client) {
        SortedSet<String> objects = new TreeSet<>();
        all(client).forEach(object -> objects.add(name(object) + " " + object.getMetadata().getUid()
                + (object.isMarkedForDeletion() ? " terminating" : "")));
        return objects;
    }

    private static SortedSet<String> marks(KubernetesClient client) {
        SortedSet<String> marks = new TreeSet<>();
        all(client).forEach(object -> Stream.of(object.getMetadata().getLabels(), object.getMetadata().getAnnotations())
                .forEach(map -> map.forEach(
                        (key, value) -> marks
                                .add(name(object) + " " + key + (LEADER_MARKS.contains(key) ? "" : "=" + value)))));
        return marks;
    }

    private static Stream<HasMetadata> all(KubernetesClient client) {
        return KINDS.stream().flatMap(kind -> client.resources(kind).inNamespace("default").list().getItems().stream());
    }

    private static String name(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getName();
    }

    private static List<Pod> pods(KubernetesClient client, String workload) {
        return client.pods().inNamespace("default").withLabel("app", workload).list().getItems();
    }

    private static boolean hasNewRendering(Pod pod) {
        return pod.getMetadata().getAnnotations().containsKey(PROGRAM);
    }
}
