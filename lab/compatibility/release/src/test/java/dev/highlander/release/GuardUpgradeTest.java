package dev.highlander.release;

import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The latest release runs a guarded workload of every kind, and the working tree takes over. */
@Tag("long")
class GuardUpgradeTest {
    /** The lease outlasts the change of the API server. Each script notes the epoch with which it starts. */
    private static final String CONFIG = """
            storageType: memory
            workloads:
              processes:
                - name: process
                  <<: &common {image: busybox, gracePeriod: 2s, guard: {leaseDuration: 5m}}
                  script: {commands: ["echo $HIGHLANDER_EPOCH >> '@DIRECTORY@/process'", "exec sleep 1800"]}
              cronJobs:
                - name: cron
                  <<: *common
                  schedule: "0 0 29 2 *"
                  script: {commands: ["echo $HIGHLANDER_EPOCH >> '@DIRECTORY@/cron'", "exec sleep 1800"]}
              persistentSets:
                - name: set
                  <<: *common
                  replicas: 1
                  env: {A: b}
                  persistentVolumes: [{name: data, mountPath: /var/data, size: 1Mi}]
                  script: {commands: ["echo $HIGHLANDER_EPOCH >> '@DIRECTORY@/set'", "exec sleep 1800"]}
            """;
    /** A custom resource, with everything that the guard rewrites. */
    private static final String SERVICE = """
            apiVersion: highlander.plexobject.io/v1
            kind: WorkloadService
            metadata: {name: service, namespace: default}
            spec:
              replicas: 1
              guard: {leaseDuration: 5m, standbys: 1}
              template:
                spec:
                  terminationGracePeriodSeconds: 2
                  volumes: [{name: scratch, emptyDir: {}}]
                  containers:
                    - name: main
                      image: busybox
                      command: [sh, -c, "echo $HIGHLANDER_EPOCH >> '@DIRECTORY@/service'; exec sleep 1800"]
                      volumeMounts: [{name: scratch, mountPath: /var/scratch}]
                      readinessProbe: {exec: {command: ["true"]}, periodSeconds: 2}
                      livenessProbe: {exec: {command: ["true"]}}
                      lifecycle: {postStart: {exec: {command: ["true"]}}, preStop: {exec: {command: ["true"]}}}
            """;
    /** Runs only in a backfill, and notes the scheduled time. */
    private static final String REPORT = """
            apiVersion: highlander.plexobject.io/v1
            kind: WorkloadCronJob
            metadata: {name: report, namespace: default}
            spec:
              image: busybox
              schedule: "0 0 29 2 *"
              timeZone: UTC
              script: {commands: ["echo $HIGHLANDER_SCHEDULED_TIME >> '@DIRECTORY@/report'"]}
            """;
    private static final String TO_INJECT = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: injected, namespace: default}
            spec:
              strategy: {type: Recreate}
              selector: {matchLabels: {app: injected}}
              template:
                metadata: {labels: {app: injected}}
                spec:
                  terminationGracePeriodSeconds: 2
                  containers:
                    - name: main
                      image: busybox
                      command: [sh, -c, "echo $HIGHLANDER_EPOCH >> '@DIRECTORY@/injected'; exec sleep 1800"]
            """;
    private static final List<String> ALL = List.of("process", "cron", "service", "set");
    private static final List<String> WITH_INJECTED = List.of("process", "cron", "service", "set", "injected");
    private static final Duration OBSERVATION = Duration.ofSeconds(3);

    @TempDir
    Path directory;

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @Test
    void gatesKeepRunningAndTheirRecordsContinue() throws Exception {
        Cluster cluster = new Cluster(directory);
        Files.writeString(cluster.config(), CONFIG.replace("@DIRECTORY@", directory.toString()));
        String injected = InjectUpgradeTest.inject(Release.LATEST.build(), directory,
                TO_INJECT.replace("@DIRECTORY@", directory.toString()), "--lease-duration", "5m");
        Map<String, Object> before;
        Map<String, Object> timelines;
        Map<String, String> epochs = new TreeMap<>();
        try (Child old = cluster.up(Release.LATEST.build()); KubernetesClient client = cluster.client()) {
            ConsoleClient console = new ConsoleClient(old);
            // An agent that finds no Lease waits for one lease duration.
            assertThat(new RemoteLeaseObject(new ClientApi(client, Stores.TIMEOUT), "default",
                    "guard.deployment.injected").write(LeaseRecord.fresh())).isPresent();
            client.resourceList(injected).create();
            client.resource(SERVICE.replace("@DIRECTORY@", directory.toString())).create();
            client.resource(REPORT.replace("@DIRECTORY@", directory.toString())).create();
            awaitLong().untilAsserted(() -> console.post("cron", "run"));
            awaitLong().untilAsserted(() -> console.post("report", backfillFrom(2024)));
            for (String name : WITH_INJECTED) {
                awaitLong().untilAsserted(() -> assertThat(directory.resolve(name)).content().endsWith("\n"));
                epochs.put(name, Files.readString(directory.resolve(name)).strip());
            }
            awaitLong().untilAsserted(() -> {
                assertRunning(console, epochs);
                assertThat(records(client)).filteredOn(record -> !record.timeline().isEmpty()
                        && !record.timeline().getLast().lease().isEmpty()).hasSameSizeAs(WITH_INJECTED);
                assertThat(records(client)).anyMatch(record -> !record.succeeded().isEmpty());
            });
            // From here on, only its WorkloadRecord says that this time has succeeded.
            client.batch().v1().jobs().inNamespace("default").withLabel("app", "report").delete();
            awaitLong().until(() -> pods(client, "report").isEmpty());
            before = podsAndTemplates(client);
            timelines = timelines(console);
            old.kill();
        }

        try (Child up = cluster.up(Build.current()); KubernetesClient client = cluster.client()) {
            ConsoleClient console = new ConsoleClient(up);
            awaitLong().during(OBSERVATION).untilAsserted(() -> assertRunning(console, epochs));
            assertThat(podsAndTemplates(client)).isEqualTo(before);
            assertThat(timelines(console)).isEqualTo(timelines);
            assertThat(ALL).allSatisfy(name -> assertThat(outdatedPods(console, name)).isEmpty());

            console.post("report", backfillFrom(2020));
            awaitLong().untilAsserted(() -> assertThat(
                    client.batch().v1().jobs().inNamespace("default").withLabel("app", "report").list().getItems())
                    .as("Jobs for 2020 and 2024, of which 2024 has succeeded").hasSize(1));
            // The release's standby takes over, and the working tree's agent becomes its standby.
            console.post("service", "switchover");
            String epoch = Objects.requireNonNull(epochs.get("service"));
            awaitLong().untilAsserted(() -> {
                String next = Files.readAllLines(directory.resolve("service")).getLast();
                assertThat(Long.parseLong(next)).isGreaterThan(Long.parseLong(epoch));
                assertRunning(console, List.of("service"), epoch, next);
                assertThat(directory.resolve("report")).hasContent("2024-02-29T00:00:00Z\n2020-02-29T00:00:00Z");
            });
        }
    }

    private static String backfillFrom(int year) {
        return "backfill?from=" + year + "-01-01T00:00:00Z&to=2025-01-01T00:00:00Z";
    }

    private static List<RunHistory> records(KubernetesClient client) {
        return client.resources(WorkloadRecord.class).inNamespace("default").list().getItems().stream()
                .map(WorkloadRecord::getSpec).toList();
    }

    /** A controller that could not read a stored timeline would know it only since its own start. */
    private static Map<String, Object> timelines(ConsoleClient console) throws IOException, InterruptedException {
        Map<String, Object> timelines = new TreeMap<>();
        for (String name : WITH_INJECTED) {
            timelines.put(name, List.of(Instant.parse(console.detail(name).at("/timeline/knownSince").asText()),
                    console.timeline(name)));
        }
        return timelines;
    }

    private void assertRunning(ConsoleClient console, Map<String, String> epochs)
            throws IOException, InterruptedException {
        for (Map.Entry<String, String> workload : epochs.entrySet()) {
            assertRunning(console, List.of(workload.getKey()), workload.getValue());
        }
    }

    /** Each has started once with each of these epochs, and runs with the last. */
    private void assertRunning(ConsoleClient console, List<String> names, String... epochs)
            throws IOException, InterruptedException {
        Map<String, JsonNode> workloads = console.workloads();
        assertThat(names).allSatisfy(name -> {
            assertThat(directory.resolve(name)).hasContent(String.join("\n", epochs));
            assertThat(workloads).hasEntrySatisfying(name, status -> {
                assertThat(status.path("healthy").asBoolean()).as("%s", status).isTrue();
                assertThat(status.at("/details/epoch").asText()).isEqualTo(epochs[epochs.length - 1]);
                assertThat(status.at("/details/standbys").asInt()).isEqualTo(name.equals("service") ? 1 : 0);
            });
        });
    }

    private static Map<String, Object> podsAndTemplates(KubernetesClient client) {
        Map<String, Object> all = new TreeMap<>();
        WITH_INJECTED.forEach(name -> pods(client, name).forEach(pod -> all.put(pod.getMetadata().getName(),
                List.of(pod.getMetadata().getUid(), pod.isMarkedForDeletion()))));
        all.put("Deployment",
                client.apps().deployments().inNamespace("default").withName("service").get().getSpec().getTemplate());
        all.put("StatefulSet",
                client.apps().statefulSets().inNamespace("default").withName("set").get().getSpec().getTemplate());
        return all;
    }

    private static List<String> outdatedPods(ConsoleClient console, String workload)
            throws IOException, InterruptedException {
        return console.json("/api/workloads/" + workload).at("/data/details/outdatedPods").valueStream()
                .map(JsonNode::asText).toList();
    }

    private static List<Pod> pods(KubernetesClient client, String workload) {
        return client.pods().inNamespace("default").withLabel("app", workload).list().getItems();
    }
}
