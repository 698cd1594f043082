package dev.highlander.server.up;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.Phase;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Creates, updates, suspends and removes workloads of every kind, with real processes. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class EveryKindTest {
    private static final String NOTHING = "cluster: {name: test}\nstorageType: memory\nworkloads: {}\n";

    private Path file;
    private RunningWorld world;
    private KubernetesClient client;

    /** A workload's desired state. */
    private record DesiredState(Sleeper sleeper, boolean suspend) {}

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        world = RunningWorld.start(folder, NOTHING);
        file = folder.resolve("config.yaml");
        client = world.kubectl();
    }

    @AfterAll
    void stop() {
        world.close();
    }

    @Test
    void fromAFile() {
        live("f", desired -> {
            String entries = desired.entrySet().stream()
                    .map(wish -> "  " + wish.getKey().configList() + ":\n    - {name: "
                            + name("f", wish.getKey()) + ", " + fields(wish.getKey(), wish.getValue()) + "}\n")
                    .collect(Collectors.joining());
            write(desired.isEmpty() ? NOTHING : NOTHING.replace("workloads: {}\n", "workloads:\n" + entries));
        });
    }

    @Test
    void fromCustomResources() {
        live("c", desired -> {
            for (WorkloadKind kind : WorkloadKind.values()) {
                DesiredState wish = desired.get(kind);
                if (wish == null) {
                    client.resources(CustomResources.type(kind)).inNamespace("default").withName(name("c", kind))
                            .delete();
                } else {
                    client.resource(
                            new KubernetesSerialization().unmarshal("apiVersion: highlander.plexobject.io/v1\nkind: "
                                    + kind.resourceKind() + "\nmetadata: {name: " + name("c", kind)
                                    + ", namespace: default}\nspec: {"
                                    + fields(kind, wish) + "}\n", GenericKubernetesResource.class))
                            .serverSideApply();
                }
            }
        });
        patiently().until(() -> Stream.of(WorkloadKind.values()).allMatch(kind -> client
                .resources(CustomResources.type(kind)).inNamespace("default").list().getItems().isEmpty()));
    }

    /** Takes all kinds through their lifecycle together. */
    private void live(String prefix, Consumer<Map<WorkloadKind, DesiredState>> write) {
        Map<WorkloadKind, DesiredState> first = desired(() -> new DesiredState(new Sleeper(), false));
        write.accept(first);
        run(prefix, first);
        Map<WorkloadKind, DesiredState> second = desired(() -> new DesiredState(new Sleeper(), false));
        write.accept(second);
        second.forEach((kind, wish) -> {
            if (kind != WorkloadKind.CRON_JOB) {
                patiently().until(() -> wish.sleeper.processes().size() == 1);
                assertThat(requireNonNull(first.get(kind)).sleeper.processes()).as("the old " + kind + " ended first")
                        .isEmpty();
            }
        });
        Map<WorkloadKind, DesiredState> third = new EnumMap<>(WorkloadKind.class);
        second.forEach((kind, wish) -> third.put(kind, new DesiredState(wish.sleeper, true)));
        write.accept(third);
        patiently().until(() -> Stream.of(WorkloadKind.values())
                .allMatch(kind -> world.workload(name(prefix, kind)).path("phase").asText()
                        .equals(Phase.Suspended.name())));
        third.forEach((kind, wish) -> assertThat(wish.sleeper.processes()).as("suspended " + kind).isEmpty());

        write.accept(second);
        patiently().until(() -> second.entrySet().stream().allMatch(entry -> entry.getKey() == WorkloadKind.CRON_JOB
                || entry.getValue().sleeper.processes().size() == 1));
        write.accept(Map.of());
        if (prefix.equals("f")) {
            // The run of a job that leaves the file goes on.
            String job = name(prefix, WorkloadKind.CRON_JOB);
            patiently().until(() -> world.workload(job).path("phase").asText().equals(Phase.Stopping.name()));
            assertThat(requireNonNull(first.get(WorkloadKind.CRON_JOB)).sleeper.processes()).hasSize(1);
            assertThat(world.cli("stop", job).code()).isZero();
        }
        patiently().until(() -> Stream.of(Pod.class, CronJob.class, Deployment.class, StatefulSet.class, Service.class)
                .allMatch(type -> left(type).isEmpty()));
        Stream.of(first, second).flatMap(desired -> desired.values().stream())
                .forEach(wish -> assertThat(wish.sleeper.processes()).isEmpty());
    }

    /** Triggers the cron job as {@code kubectl create job --from} does, instead of waiting for its schedule. */
    private void run(String prefix, Map<WorkloadKind, DesiredState> desired) {
        String name = name(prefix, WorkloadKind.CRON_JOB);
        CronJob cron = patiently().until(
                () -> client.batch().v1().cronjobs().inNamespace("default").withName(name).get(), Objects::nonNull);
        client.resource(new JobBuilder().withNewMetadata().withName(name + "-now").withNamespace("default")
                .withLabels(cron.getSpec().getJobTemplate().getMetadata().getLabels()).addNewOwnerReference()
                .withApiVersion("batch/v1").withKind("CronJob").withName(name).withUid(cron.getMetadata().getUid())
                .withController(true).withBlockOwnerDeletion(true).endOwnerReference().endMetadata()
                .withSpec(cron.getSpec().getJobTemplate().getSpec()).build()).create();
        desired.forEach((kind, wish) -> patiently().alias(kind + " runs")
                .until(() -> wish.sleeper.processes().size() == 1));
        desired.keySet().forEach(kind -> patiently().alias(kind + " is healthy")
                .until(() -> world.workload(name(prefix, kind)).path("healthy").asBoolean()));
    }

    private static Map<WorkloadKind, DesiredState> desired(java.util.function.Supplier<DesiredState> wish) {
        Map<WorkloadKind, DesiredState> desired = new EnumMap<>(WorkloadKind.class);
        Arrays.asList(WorkloadKind.values()).forEach(kind -> desired.put(kind, wish.get()));
        return desired;
    }

    private static String fields(WorkloadKind kind, DesiredState wish) {
        return "image: busybox, script: {commands: ['exec sleep " + wish.sleeper.seconds()
                + "']}, terminationGracePeriod: 2s, suspend: " + wish.suspend + switch (kind) {
                    case PROCESS -> "";
                    case CRON_JOB -> ", schedule: '0 0 1 1 *'";
                    case SERVICE -> ", replicas: 1, ports: [{name: http, containerPort: 8080, servicePort: 80}]";
                    case PERSISTENT ->
                        ", replicas: 1, persistentVolumes: [{name: data, mountPath: /var/data, size: 1Mi}]";
                };
    }

    private static String name(String prefix, WorkloadKind kind) {
        return prefix + "-" + kind.type();
    }

    private <T extends HasMetadata> List<T> left(Class<T> type) {
        return client.resources(type).inNamespace("default").withLabel("managed-by", "k8-highlander").list().getItems();
    }

    private void write(String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90));
    }
}
