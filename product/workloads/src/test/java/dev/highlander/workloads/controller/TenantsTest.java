package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two tenants on one cluster never see each other's workloads, by whatever way they might. */
@Timeout(120)
@Tag("integration")
class TenantsTest {
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient person = cluster.client();
    private final SystemTime time = new SystemTime("test-time");
    private final PlayedControllers played = new PlayedControllers(person);
    private final List<AutoCloseable> closed = new ArrayList<>();

    @BeforeEach
    void prepare() {
        WorkloadCrds.install(cluster);
        Stream.of("ann", "bob", "both").forEach(name -> person
                .resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build()).create());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable thing : closed.reversed()) {
            thing.close();
        }
        played.close();
        time.close();
        cluster.close();
    }

    @Test
    void tenantsCanUseTheSameNameAndEachRemovesOnlyItsOwnWorkload() {
        WorkloadController ann = lead("ann", 1, "ann", all("ann"));
        WorkloadController bob = lead("bob", 7, "bob", all("bob"));
        await().untilAsserted(() -> assertThat(objects()).hasSize(6));
        Map<String, String> before = objects();

        assertThat(ann.queries().reports()).extracting(report -> report.key().namespace()).containsExactly("ann",
                "ann");
        assertThat(bob.queries().pods()).extracting(pod -> pod.getMetadata().getNamespace()).containsExactly("bob");
        bob.configure(List.of());
        await().untilAsserted(() -> assertThat(objects().keySet()).allMatch(name -> name.contains(" ann/")).hasSize(3));
        assertThat(before).containsAllEntriesOf(objects());
    }

    @Test
    void afterACrashAControllerCleansUpOnlyItsOwnTenantsObjects() throws Exception {
        lead("ann", 1, "ann", all("ann"));
        lead("bob", 1, "bob", all("bob"));
        await().untilAsserted(() -> assertThat(objects()).hasSize(6));
        Map<String, String> before = objects();
        closed.removeLast().close();
        lead("bob", 2, "bob", List.of());
        await().untilAsserted(() -> assertThat(objects()).hasSize(3));
        assertThat(before).containsAllEntriesOf(objects());
    }

    @Test
    void aProcessDoesNotWaitForAnotherTenantsTerminatingProcess() {
        lead("bob", 1, "bob", List.of(process("bob")));
        await().untilAsserted(() -> assertThat(objects()).hasSize(1));
        Pod old = person.pods().inNamespace("bob").withName("p-pod").get();
        person.resource(old).edit(pod -> {
            pod.getMetadata().setFinalizers(List.of("example.com/slow"));
            return pod;
        });
        person.resource(old).delete();
        lead("ann", 1, "ann", List.of(process("ann")));
        await().untilAsserted(() -> assertThat(objects()).containsKey("Pod ann/p-pod"));
    }

    @Test
    void aNameConflictWithAnotherTenantIsReportedAndOverwritesNothing() {
        WorkloadController ann = lead("ann", 1, "both", all("both"));
        await().untilAsserted(() -> assertThat(objects()).hasSize(3));
        // The Deployment's status is the last write.
        await().until(() -> ann.queries().reports("s").getFirst().status().healthy());
        Map<String, String> before = versions();
        WorkloadController bob = lead("bob", 9, "both", all("both"));
        await().untilAsserted(() -> assertThat(bob.queries().reports()).hasSize(2).allSatisfy(report -> {
            assertThat(report.status().phase()).isEqualTo(Phase.Refused);
            assertThat(report.status().lastError()).contains("tenant ann");
        }));
        assertThat(versions()).isEqualTo(before);
    }

    @Test
    void aResourceInASharedNamespaceStaysWithTheTenantThatClaimedItFirst() {
        WorkloadController ann = lead("ann", 5, "both", List.of());
        WorkloadController bob = lead("bob", 9, "both", List.of());
        create("both", "p", "");
        await().untilAsserted(() -> assertThat(objects()).containsKey("Pod both/p-pod"));
        String owner = person.pods().inNamespace("both").withName("p-pod").get().getMetadata().getLabels()
                .get(Marks.TENANT);
        WorkloadController other = "ann".equals(owner) ? bob : ann;
        await("the other tenant has let go of it").until(() -> other.queries().reports().isEmpty());
        IdleControllers.reconcileAll(person, ann, bob);
        assertThat(resource("both", "p").getMetadata().getLabels()).containsEntry(Marks.TENANT, owner);
        assertThat(person.pods().inNamespace("both").list().getItems()).hasSize(1);
    }

    @Test
    void theTenantLabelAssignsAResourceInAnyNamespace() {
        lead("ann", 1, "ann", List.of());
        lead("bob", 1, "bob", List.of());
        create("ann", "p", "bob");
        create("both", "p", "ann");
        create("both", "nobodys", "");
        await().untilAsserted(() -> assertThat(objects().keySet())
                .containsExactly("Pod ann/p-pod", "Pod both/p-pod"));
        assertThat(person.pods().inNamespace("ann").withName("p-pod").get().getMetadata().getLabels())
                .containsEntry(Marks.TENANT, "bob");
        assertThat(resource("both", "nobodys").getStatus()).as("the CRD's default").isEqualTo(WorkloadStatus.UNKNOWN);
    }

    @Test
    void aConfigurationCannotTakeItsSpecFromAnotherTenantsResource() {
        create("bob", "secret", "bob");
        WorkloadController ann = lead("ann", 1, "ann", List.of(Workloads.process(
                "{name: p, namespace: ann, workloadCRDRef: {kind: WorkloadProcess, name: secret, namespace: bob}}")));
        await().untilAsserted(() -> assertThat(ann.queries().reports()).singleElement().satisfies(report -> assertThat(
                report.status().lastError()).contains("bob/secret, which does not exist or is another tenant's")));
        assertThat(objects()).isEmpty();
    }

    @Test
    void aConfigEntryThatReferencesAResourceFollowsItsChanges() {
        create("ann", "pattern", "ann");
        lead("ann", 1, "ann", List.of(Workloads.process(
                "{name: p, namespace: ann, workloadCRDRef: {apiVersion: highlander.plexobject.io/v1, kind: WorkloadProcess, name: pattern}}")));
        await().untilAsserted(() -> assertThat(image("p-pod")).isEqualTo("x"));
        await().untilAsserted(
                () -> assertThat(image("pattern-pod")).as("it is a workload itself, too").isEqualTo("x"));
        person.resource(resource("ann", "pattern")).edit(pattern -> {
            pattern.getSpec().put("image", "y");
            return pattern;
        });
        await().untilAsserted(() -> assertThat(image("p-pod")).isEqualTo("y"));
    }

    @Test
    @Tag("long")
    void aConfigurationFindsAResourceThatTheCacheHasDropped() {
        IntStream.range(100, 400).forEach(number -> create("bob", "pattern-" + number, ""));
        WorkloadController ann = lead("ann", 1, "ann", List.of());
        await().until(ann.queries()::synced);
        assertThat(ann.queries().foreignResources()).hasSize(200).extracting(resource -> resource.key().name())
                .doesNotContain("pattern-100");

        ann.configure(List.of(Workloads.process("{name: p, namespace: ann, image: fallback, command: [run],"
                + " workloadCRDRef: {kind: WorkloadProcess, name: pattern-100, namespace: bob}}")));
        await().until(() -> !image("p-pod").isEmpty());
        assertThat(image("p-pod")).isEqualTo("x");
        person.resource(resource("bob", "pattern-100")).delete();
        await().untilAsserted(() -> assertThat(image("p-pod")).isEqualTo("fallback"));
    }

    /** The image of a pod of Ann's; empty if there is none. */
    private String image(String name) {
        Pod pod = person.pods().inNamespace("ann").withName(name).get();
        return pod == null ? "" : pod.getSpec().getContainers().getFirst().getImage();
    }

    @Test
    void changesToOneTenantsObjectsDoNotAffectAnotherTenant() {
        WorkloadController ann = lead("ann", 1, "both", List.of(process("both")));
        WorkloadController bob = lead("bob", 1, "both", List.of(Workloads.process(
                "{name: p-q, namespace: both, image: x, command: [run]}")));
        await().untilAsserted(() -> assertThat(objects()).hasSize(2));
        await().untilAsserted(() -> assertThat(ann.queries().pods()).hasSize(1));
        await().untilAsserted(() -> assertThat(bob.queries().concerns(about("Pod", "p-q-pod"))).isTrue());
        await().untilAsserted(
                () -> assertThat(ann.queries().concerns(about("Pod", "p-q-pod"))).as("though p is its").isFalse());
        assertThat(bob.queries().concerns(about("Pod", "p-pod"))).isFalse();
        assertThat(ann.queries().concerns(about("Job", "p-29965060"))).as("by its name").isTrue();
        assertThat(ann.queries().concerns(about("PersistentVolumeClaim", "data-p-0"))).isTrue();
        assertThat(ann.queries().concerns(about("Job", "data-p-0"))).isFalse();
        assertThat(ann.queries().concerns(about("ConfigMap", "highlander-fence-ann"))).isTrue();
        assertThat(bob.queries().concerns(about("ConfigMap", "highlander-fence-ann"))).isFalse();
    }

    private static ObjectReference about(String kind, String name) {
        return new ObjectReferenceBuilder().withKind(kind).withNamespace("both").withName(name).build();
    }

    private static List<Workload> all(String namespace) {
        return List.of(process(namespace), Workloads.of(WorkloadKind.SERVICE,
                "{name: s, namespace: " + namespace + ", image: x, ports: [{name: http, containerPort: 80}]}"));
    }

    private static Workload process(String namespace) {
        return Workloads.process("{name: p, namespace: " + namespace + ", image: x, command: [run]}");
    }

    private WorkloadController lead(String tenant, long epoch, String namespace, List<Workload> wish) {
        KubernetesClient client = cluster.client(tenant + "-" + epoch, "system:masters");
        new KubernetesFence(client, namespace, tenant).raise(new LeaseName(tenant), HolderId.of(tenant + epoch, "t"),
                new Epoch(epoch)).toCompletableFuture().join();
        WorkloadController controller = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity(tenant + "-" + epoch, "test", tenant), namespace, false), wish,
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {});
        closed.add(controller);
        controller.lead(new Believer(epoch));
        return controller;
    }

    private void create(String namespace, String name, String tenant) {
        String label = tenant.isEmpty() ? "" : ", labels: {" + Marks.TENANT + ": " + tenant + "}";
        person.resource(person.getKubernetesSerialization().unmarshal("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadProcess
                metadata: {name: %s, namespace: %s%s}
                spec: {image: x, script: {commands: [run]}}
                """.formatted(name, namespace, label), GenericKubernetesResource.class)).create();
    }

    private WorkloadProcess resource(String namespace, String name) {
        return person.resources(WorkloadProcess.class).inNamespace(namespace).withName(name).require();
    }

    /** What controllers have made, by kind and name: its uid. */
    private Map<String, String> objects() {
        return all(object -> object.getMetadata().getUid());
    }

    private Map<String, String> versions() {
        return all(object -> object.getMetadata().getResourceVersion());
    }

    private Map<String, String> all(java.util.function.Function<HasMetadata, String> value) {
        Map<String, String> found = new TreeMap<>();
        for (Class<? extends HasMetadata> type : List.of(Pod.class, Deployment.class, Service.class)) {
            person.resources(type).inAnyNamespace().withLabel(Marks.MANAGED_BY, Marks.MANAGER).list().getItems()
                    .forEach(object -> found.put(object.getKind() + " " + object.getMetadata().getNamespace() + "/"
                            + object.getMetadata().getName(), value.apply(object)));
        }
        return found;
    }
}
