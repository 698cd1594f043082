package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImageConfig;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Guarded workloads without a command. No agent runs. */
@Tag("integration")
class ImageConfigsTest {
    private static final String SPEC = "image: 'registry.test/web:%s', args: [%s], guard: {}";

    private static final String MIGRATION = ", template: {spec: {initContainers: [{name: migrate, image: 'registry.test/web:1', command: [migrate]}]}}";
    private static final String COMMANDLESS_INIT = ", template: {spec: {initContainers: [{name: migrate, image: 'registry.test/web:1'}]}}";
    /** It is never down. */
    private static final String OTHER_REGISTRY = "other.test/";

    /** What every tag points to; nothing while the registry is down. */
    private volatile Optional<String> version = Optional.of("a");
    private volatile boolean unauthorized;

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE"})
    void neitherAMovedTagNorARegistryThatIsDownChangesWhatRuns(WorkloadKind kind) throws Exception {
        String spec = SPEC + (kind == WorkloadKind.SERVICE ? ", replicas: 1" : "");
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            lead(cluster);
            cluster.apply(kind, "web", spec.formatted(1, "first"));
            Pod first = await(cluster, "first");
            assertRuns(first, "a");

            version = Optional.of("b");
            cluster.stopLeader();
            lead(cluster);
            cluster.client.resource(first).delete();
            cluster.until("it is replaced", () -> running(cluster, "first")
                    .filter(pod -> !pod.getMetadata().getUid().equals(first.getMetadata().getUid())).isPresent());
            assertRuns(await(cluster, "first"), "a");

            cluster.apply(kind, "web", spec.formatted(1, "second"));
            assertRuns(await(cluster, "second"), "b");

            version = Optional.empty();
            cluster.apply(kind, "web", spec.formatted(1, "third"));
            assertRuns(await(cluster, "third"), "b");

            cluster.apply(kind, "web", spec.formatted(2, "fourth"));
            cluster.until("it is refused",
                    () -> cluster.status("web").conditions().toString().contains("ImageUnreadable"));
            cluster.idle();
            assertThat(running(cluster, "third")).isPresent();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS    | suspend: false
            SERVICE    | replicas: 1
            PERSISTENT | replicas: 1, persistentVolumes: [{name: data, mountPath: /data, size: 1Gi}]
            CRON_JOB   | schedule: "1 * * * *", timeZone: UTC
            """)
    void aPrunedDigestIsReplacedInAllContainers(WorkloadKind kind, String fields) throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.kubelet.prune(pinned("a"));
            lead(cluster);
            cluster.apply(kind, "web", SPEC.formatted(1, "first") + MIGRATION + ", " + fields);
            awaitImages(cluster, pinned("a"));
            version = Optional.of("b");
            awaitImages(cluster, pinned("b"));
            cluster.until("it has warned",
                    () -> cluster.all(Event.class).stream().anyMatch(event -> event.getReason().equals("ImagePruned")));
        }
    }

    @Test
    void aStandbyWithAPrunedDigestIsReplacedOnceTheNewDigestRuns() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            lead(cluster);
            cluster.apply(WorkloadKind.PROCESS, "web", SPEC.formatted(1, "first").replace("{}", "{standbys: 1}"));
            awaitMainImages(cluster, "a", "a");
            cluster.kubelet.prune(pinned("a"));
            version = Optional.of("b");
            // The tag is read again only while no pod can take over, as when the standby's node is away.
            cluster.client.resource(cluster.all(Pod.class).getFirst())
                    .editStatus(pod -> new PodBuilder(pod).editStatus()
                            .editMatchingCondition(condition -> condition.getType().equals("Ready")).withStatus("False")
                            .endCondition().endStatus().build());
            cluster.client.resource(cluster.all(Pod.class).getLast()).delete();
            awaitMainImages(cluster, "a", "b");
            cluster.idle();
            assertThat(cluster.all(Pod.class).getFirst()).satisfies(pod -> assertRuns(pod, "a"));

            RemoteLeaseObject _ = GuardedPods.hold(cluster.client, cluster.all(Pod.class).getLast(),
                    Duration.ofHours(1));
            awaitMainImages(cluster, "b", "b");
            cluster.kubelet.overlaps().clear(); // without agents, a standby counts as a second copy
        }
    }

    @Test
    void aPrunedDigestDoesNotReturnInAnInitContainerThatHasSharedTheMainImage() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.kubelet.prune(pinned("a"));
            lead(cluster);
            cluster.apply(WorkloadKind.PROCESS, "web", SPEC.formatted(1, "first") + COMMANDLESS_INIT);
            awaitImages(cluster, pinned("a"));
            version = Optional.of("b");
            awaitImages(cluster, pinned("b"));
            assertThat(await(cluster, "first").getSpec().getInitContainers().getLast().getCommand())
                    .endsWith("/start-b");

            version = Optional.empty();
            cluster.apply(WorkloadKind.PROCESS, "web",
                    "image: '" + OTHER_REGISTRY + "app:1', args: [second], guard: {}" + COMMANDLESS_INIT);
            assertThat(await(cluster, "second").getSpec().getInitContainers().getLast().getImage())
                    .isEqualTo(pinned("b"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS    | suspend: false | ''
            PROCESS    | suspend: false | ', command: [serve]'
            SERVICE    | replicas: 1    | ''
            PERSISTENT | replicas: 1, persistentVolumes: [{name: data, mountPath: /data, size: 1Gi}] | ''
            CRON_JOB   | schedule: "1 * * * *", timeZone: UTC | ''
            """)
    void anImageKeepsItsDigestWhenItMovesToAnInitContainerWhileItsRegistryIsDown(WorkloadKind kind, String fields,
            String command) throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            lead(cluster);
            cluster.apply(kind, "web", SPEC.formatted(1, "first") + ", " + fields);
            assertThat(awaitTemplate(cluster, "first").getContainers().getFirst().getImage()).isEqualTo(pinned("a"));

            version = Optional.empty();
            cluster.apply(kind, "web", "image: '" + OTHER_REGISTRY + "app:1', args: [second], guard: {}, " + fields
                    + command + COMMANDLESS_INIT);
            assertThat(awaitTemplate(cluster, "second").getInitContainers().getLast().getImage())
                    .isEqualTo(pinned("a"));
        }
    }

    @Test
    void anImageThatMovesToTheMainContainerWaitsForItsRegistry() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            lead(cluster);
            cluster.apply(WorkloadKind.PROCESS, "web",
                    "image: '" + OTHER_REGISTRY + "app:1', args: [first], guard: {}" + COMMANDLESS_INIT);
            await(cluster, "first");

            version = Optional.empty();
            cluster.apply(WorkloadKind.PROCESS, "web", SPEC.formatted(1, "second"));
            cluster.until("it is refused",
                    () -> cluster.status("web").conditions().toString().contains("ImageUnreadable"));
            assertThat(running(cluster, "first")).isPresent();

            version = Optional.of("b");
            cluster.until("it runs", () -> {
                cluster.pass(Duration.ofSeconds(2));
                return running(cluster, "second").isPresent();
            });
            assertRuns(await(cluster, "second"), "b");
        }
    }

    @Test
    void anUpgradeKeepsAnOldAgentAndAnUnpinnedContainerUntilThatAgentCannotBePulled() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            lead(cluster);
            cluster.apply(WorkloadKind.PERSISTENT, "web", SPEC.formatted(1, "first") + MIGRATION
                    + ", replicas: 1, persistentVolumes: [{name: data, mountPath: /data, size: 1Gi}]");
            await(cluster, "first");
            cluster.stopLeader();
            StatefulSet old = cluster.all(StatefulSet.class).getFirst();
            old.getMetadata().setResourceVersion(null);
            GuardedPod.setImage(old.getSpec().getTemplate().getSpec(), "agent:old");
            old.getSpec().getTemplate().getSpec().getInitContainers().getLast().setImage("registry.test/web:1");
            cluster.client.resource(old).update();
            lead(cluster);
            cluster.until("it runs", () -> cluster.kubelet.running("first").stream()
                    .anyMatch(pod -> GuardedPod.image(pod.getSpec()).equals(Optional.of("agent:old"))));
            cluster.idle();
            assertThat(cluster.all(StatefulSet.class).getFirst().getSpec()).isEqualTo(old.getSpec());

            cluster.client.resource(await(cluster, "first")).editStatus(pod -> GuardedPods.in(pod, "Pending",
                    Map.of("highlander-gate", "{waiting: {reason: ErrImagePull}}")));
            awaitImages(cluster, pinned("a"));
            assertThat(GuardedPod.image(await(cluster, "first").getSpec()))
                    .contains(WorkloadSettings.DEFAULT_GUARD_IMAGE);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS    | guard: {}, command: [serve]
            PROCESS    | suspend: false
            SERVICE    | replicas: 1
            PERSISTENT | replicas: 1, persistentVolumes: [{name: data, mountPath: /data, size: 1Gi}]
            CRON_JOB   | schedule: "1 * * * *", timeZone: UTC
            """)
    void aPinIsRemovedAlthoughANodeHasAnotherImageUnderTheTag(WorkloadKind kind, String fields) throws Exception {
        String unpinned = "image: 'registry.test/web:1', args: [first], " + fields;
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cacheOnNode(cluster, "a");
            version = Optional.of("b");
            lead(cluster);
            cluster.apply(kind, "web",
                    SPEC.formatted(1, "first") + MIGRATION + (fields.startsWith("guard") ? "" : ", " + fields));
            awaitImages(cluster, pinned("b"));

            cluster.apply(kind, "web", unpinned);
            cluster.until("the tag is applied", () -> {
                cluster.pass(Duration.ofSeconds(2));
                return Stream.concat(cluster.all(Pod.class).stream(), cluster.all(CronJob.class).stream())
                        .flatMap(object -> PodTemplates.of(object).stream())
                        .anyMatch(template -> PodTemplates.main(template).getImage().equals("registry.test/web:1"));
            });
        }
    }

    @Test
    void rejectedCredentialsForASidecarHoldUpTheUpdateUntilTheyAreAccepted() throws Exception {
        String spec = SPEC
                + ", command: [serve], template: {spec: {initContainers: [{name: migrate, image: 'registry.test/db:1'}]}}";
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            lead(cluster);
            cluster.apply(WorkloadKind.PROCESS, "web", spec.formatted(1, "first"));
            await(cluster, "first");

            unauthorized = true;
            cluster.apply(WorkloadKind.PROCESS, "web", spec.formatted(1, "second"));
            cluster.until("it is refused",
                    () -> cluster.status("web").conditions().toString().contains("ImageUnreadable"));
            cluster.idle();
            assertThat(running(cluster, "first")).isPresent();

            unauthorized = false;
            version = Optional.of("b");
            cluster.until("it is updated", () -> {
                cluster.pass(Duration.ofSeconds(2));
                return running(cluster, "second").isPresent();
            });
            assertThat(await(cluster, "second").getSpec().getInitContainers().getLast().getImage())
                    .endsWith("b".repeat(64));
        }
    }

    @Test
    void withoutARegistryNoPodIsCreated() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.lead();
            cluster.apply(WorkloadKind.PROCESS, "web", SPEC.formatted(1, "first"));
            cluster.until("it is refused", () -> cluster.reason("web").equals("ImageUnreadable"));
            assertThat(cluster.all(Pod.class)).isEmpty();
        }
    }

    private void lead(WorkloadCluster cluster) {
        cluster.standbyWithImages((image, _) -> (image.startsWith(OTHER_REGISTRY) ? Optional.of("c") : version)
                .filter(_ -> !unauthorized)
                .map(name -> new ImageConfig("sha256:" + name.repeat(64), List.of("/start-" + name.charAt(0)),
                        List.of(), ""))
                .orElseThrow(() -> unauthorized
                        ? new ImageConfig.UnauthorizedException("it rejects the credentials", new IOException())
                        : new IOException("it is down")));
        cluster.lead();
    }

    private static void cacheOnNode(WorkloadCluster cluster, String version) {
        ContainerImage image = new ContainerImage(
                List.of("registry.test/web@sha256:" + version.repeat(64), "registry.test/web:1"), 1L);
        cluster.client.nodes().withName("node")
                .editStatus(node -> new NodeBuilder(node).editStatus().withImages(image).endStatus().build());
    }

    private static String pinned(String version) {
        return "registry.test/web:1@sha256:" + version.repeat(64);
    }

    private static void awaitImages(WorkloadCluster cluster, String image) {
        cluster.until("both containers have " + image, () -> {
            cluster.pass(Duration.ofSeconds(2));
            return running(cluster, "first").filter(
                    pod -> PodContainers.all(pod.getSpec()).filter(each -> each.getImage().equals(image)).count() == 2)
                    .isPresent();
        });
    }

    /** In the order of the pods' names. */
    private static void awaitMainImages(WorkloadCluster cluster, String... versions) {
        cluster.until("the pods run " + List.of(versions), () -> {
            cluster.pass(Duration.ofSeconds(2));
            return cluster.all(Pod.class).stream().filter(pod -> new PodFacts(pod).running())
                    .map(pod -> pod.getSpec().getContainers().getFirst().getImage()).toList()
                    .equals(Stream.of(versions).map(ImageConfigsTest::pinned).toList());
        });
    }

    private static void assertRuns(Pod pod, String version) {
        Container main = pod.getSpec().getContainers().getFirst();
        assertThat(main.getCommand()).endsWith("--", "/start-" + version);
        assertThat(main.getImage()).endsWith(":1@sha256:" + version.repeat(64));
    }

    private static Pod await(WorkloadCluster cluster, String argument) {
        cluster.until(argument + " runs", () -> running(cluster, argument).isPresent());
        return running(cluster, argument).orElseThrow();
    }

    /** The spec of the pod or the CronJob that has this argument. */
    private static PodSpec awaitTemplate(WorkloadCluster cluster, String argument) {
        Supplier<Optional<PodSpec>> found = () -> Stream
                .concat(cluster.all(Pod.class).stream(), cluster.all(CronJob.class).stream())
                .flatMap(object -> PodTemplates.of(object).stream())
                .filter(template -> PodTemplates.main(template).getArgs().contains(argument))
                .map(PodTemplateSpec::getSpec).findFirst();
        cluster.until(argument + " is applied", () -> found.get().isPresent());
        return found.get().orElseThrow();
    }

    /** The pod that has this argument, and may be scheduled. */
    private static Optional<Pod> running(WorkloadCluster cluster, String argument) {
        return cluster.all(Pod.class).stream()
                .filter(pod -> !pod.isMarkedForDeletion() && pod.getSpec().getSchedulingGates().isEmpty()
                        && pod.getSpec().getContainers().getFirst().getArgs().contains(argument))
                .findFirst();
    }
}
