package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.Definitions;
import dev.highlander.app.controller.RunningController;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A controller, as the account that the chart makes for it: it may do all that it does, and does all that it may. */
@Timeout(180)
@Tag("integration")
class LeastPrivilegeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String GROUP = "highlander.plexobject.io";
    /** What takes more than this test has. */
    private static final Set<String> SELDOM = Set.of(
            // asked when a pod has not ended in its time, and its workload says nodeLossPolicy: replace
            "get nodes",
            // asked when the node of a guarded pod is silent
            "list nodes", "get persistentvolumes",
            // asked to move a volume from a lost node
            "get storage.k8s.io/volumeattachments", "list storage.k8s.io/volumeattachments",
            "delete storage.k8s.io/volumeattachments", "get nodes/status", "patch nodes/status",
            // asked when a pod crashes, a cron job is due, a volume changes, or a process comes from a file
            "get pods/log", "create batch/jobs", "patch batch/jobs", "delete batch/jobs", "patch batch/cronjobs/status",
            "update batch/cronjobs/finalizers",
            "get persistentvolumeclaims", "patch persistentvolumeclaims", "delete persistentvolumeclaims",
            "get " + GROUP + "/workloadrecords", "update " + GROUP + "/workloadrecords",
            "delete " + GROUP + "/workloadrecords",
            // asked for a guarded workload, or needed to grant it to its agent
            "list coordination.k8s.io/leases",
            "get coordination.k8s.io/leases", "watch coordination.k8s.io/leases", "create coordination.k8s.io/leases",
            "update coordination.k8s.io/leases", "patch coordination.k8s.io/leases",
            "create serviceaccounts", "create secrets", "create rbac.authorization.k8s.io/roles",
            "update rbac.authorization.k8s.io/roles", "create rbac.authorization.k8s.io/rolebindings",
            "delete secrets", "create serviceaccounts/token",
            "get admissionregistration.k8s.io/validatingadmissionpolicybindings",
            "list networking.k8s.io/networkpolicies",
            // asked a day after a guarded workload was removed
            "delete coordination.k8s.io/leases",
            // asked when controllers share a node, and for the expected outage
            "create pods/eviction", "get discovery.k8s.io/endpointslices",
            // asked for guard.prePull
            "get apps/daemonsets", "create apps/daemonsets", "delete apps/daemonsets", "list limitranges",
            // asked when an injected object gains or loses its guard
            "list apps/replicasets", "patch apps/replicasets/scale",
            // asked of nobody: it is what OwnerReferencesPermissionEnforcement wants of who blocks a deletion
            "update " + GROUP + "/workloadprocesses/finalizers", "update " + GROUP + "/workloadcronjobs/finalizers",
            "update " + GROUP + "/workloadservices/finalizers", "update " + GROUP + "/workloadpersistents/finalizers",
            // waits for a new definition to be served; here it is at once
            "list apiextensions.k8s.io/customresourcedefinitions",
            "watch apiextensions.k8s.io/customresourcedefinitions");

    private final InstantSource clock = InstantSource.system();

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @Test
    void controllerUsesExactlyItsGrantedRights() throws Exception {
        try (TestCluster cluster = TestCluster.start(); SystemTime time = new SystemTime("test-time")) {
            HelmRelease release = HelmRelease.installWithCrds(cluster, "k8-highlander", "highlander-system",
                    Map.of("storageType", "lease", "rbac.aggregate", "false", "guard.label.enabled", "false")); // LabelChartTest has the webhook's rights
            RecordedRequests requests = new RecordedRequests(cluster.handler());
            Set<String> granted = granted(release);
            granted.removeAll(SELDOM);

            try (KubernetesClient account = new LocalClients(requests).client(account(release))) {
                changeDefinitions(cluster.client());
                Definitions.install(account, CustomResources.GROUP);
                occupyNames(cluster.client());
                try (AutoCloseable _ = controller(release, account, "a", time)) {
                    WORKLOADS.forEach((kind, spec) -> create(cluster.client(), kind, "one", spec));
                    WORKLOADS.forEach((kind, spec) -> create(cluster.client(), kind, "taken", spec));
                    WORKLOADS.forEach((kind, spec) -> create(cluster.client(), kind, "half", spec));
                    awaitStatus(cluster.client());
                }
                // The next one takes over what is there, changes it, puts it back twice, and removes it.
                try (AutoCloseable _ = controller(release, account, "b", time)) {
                    for (int i = 0; i < 2; i++) {
                        int replicas = 3 + i;
                        cluster.client().apps().deployments().inNamespace("default").withName("one")
                                .patch(PatchContext.of(PatchType.JSON_MERGE),
                                        "{\"spec\":{\"replicas\":" + replicas + "}}");
                        await().atMost(PATIENCE).until(() -> replicas(cluster.client()) == 1);
                    }
                    WORKLOADS.keySet().forEach(kind -> resources(cluster.client(), kind).withName("one").patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"spec\":{\"image\":\"busybox:2\",\"ports\":[{\"name\":\"web\",\"containerPort\":81}]}}"));
                    await().atMost(PATIENCE).until(() -> cluster.client().services().inNamespace("default")
                            .withName("one").get().getSpec().getPorts().getFirst().getPort() == 81);
                    WORKLOADS.keySet().forEach(kind -> resources(cluster.client(), kind).withName("one").delete());
                    await().atMost(PATIENCE).untilAsserted(() -> {
                        assertThat(requests.refused()).as("what it wanted and was not allowed").isEmpty();
                        assertThat(requests.allowed()).as("what it does").containsAll(granted);
                    });
                }
            }
            assertThat(requests.refused()).as("what it wanted and was not allowed").isEmpty();
        }
    }

    private static final Map<WorkloadKind, String> WORKLOADS = Map.of(
            WorkloadKind.PROCESS, "{image: busybox, script: {commands: [date]}}",
            WorkloadKind.CRON_JOB, "{image: busybox, script: {commands: [date]}, schedule: '* * * * *'}",
            WorkloadKind.SERVICE,
            "{image: busybox, script: {commands: [date]}, replicas: 1, ports: [{name: web, containerPort: 80}]}",
            WorkloadKind.PERSISTENT,
            "{image: busybox, script: {commands: [date]}, replicas: 1, serviceName: NAME-pods, ports: [{name: web, containerPort: 80}]}");

    private AutoCloseable controller(HelmRelease release, KubernetesClient account, String id, SystemTime time)
            throws Exception {
        HighlanderConfig config = config(release, id);
        OwnershipStore store = OwnershipStores.open(config, () -> account, time, clock);
        RunningController controller = RunningController.start(
                new RunningController.Place(account, false, store, Optional::empty), config, time, clock, _ -> {},
                _ -> {});
        return () -> {
            controller.close();
            store.close();
        };
    }

    private HighlanderConfig config(HelmRelease release, String id) throws Exception {
        ConfigMap map = release.cluster().client().configMaps().inNamespace(release.namespace())
                .withName(release.name()).get();
        Path file = Files.writeString(folder.resolve("config.yaml"), map.getData().get("config.yaml"));
        return ConfigReader.load(new ConfigSources(Optional.of(file),
                Map.of("HIGHLANDER_ID", id, "HIGHLANDER_PORT", "0"), Map.of(), "host")).config();
    }

    private static TrustedUser account(HelmRelease release) {
        return new TrustedUser("system:serviceaccount:" + release.namespace() + ":" + release.name(),
                List.of("system:serviceaccounts", "system:serviceaccounts:" + release.namespace(),
                        "system:authenticated"));
    }

    /** One is gone and one is of another version, so that the controller has something to install. */
    private static void changeDefinitions(KubernetesClient admin) {
        var definitions = admin.apiextensions().v1().customResourceDefinitions();
        definitions.withName("workloadprocesses." + GROUP).delete();
        definitions.withName("workloadcronjobs." + GROUP).edit(definition -> {
            definition.getSpec().getNames().setShortNames(List.of());
            return definition;
        });
        await().atMost(PATIENCE).until(() -> definitions.withName("workloadprocesses." + GROUP).get() == null);
    }

    /** Somebody else has objects of the names that the workloads `taken` would give theirs; of `half` all but the Service. */
    private static void occupyNames(KubernetesClient admin) {
        HelmRelease.objects("""
                apiVersion: v1
                kind: Pod
                metadata: {name: taken-pod}
                spec: {containers: [{name: c, image: i}]}
                ---
                apiVersion: v1
                kind: Service
                metadata: {name: taken}
                spec: {ports: [{port: 80}]}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: taken}
                spec:
                  selector: {matchLabels: {a: b}}
                  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
                ---
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: taken}
                spec:
                  serviceName: taken
                  selector: {matchLabels: {a: b}}
                  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: half}
                spec:
                  selector: {matchLabels: {a: b}}
                  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
                ---
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: half}
                spec:
                  serviceName: taken
                  selector: {matchLabels: {a: b}}
                  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
                ---
                apiVersion: batch/v1
                kind: CronJob
                metadata: {name: taken}
                spec:
                  schedule: "0 0 1 1 *"
                  jobTemplate:
                    spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}
                """).forEach(object -> admin.resource(object).inNamespace("default").create());
    }

    private static void create(KubernetesClient admin, WorkloadKind kind, String name, String spec) {
        GenericKubernetesResource resource = HelmRelease.objects("""
                apiVersion: %s/v1
                kind: %s
                metadata: {name: %s, namespace: default}
                spec: %s
                """.formatted(GROUP, kind.resourceKind(), name, spec.replace("NAME", name))).getFirst();
        admin.resource(resource).create();
    }

    private static io.fabric8.kubernetes.client.dsl.NonNamespaceOperation<GenericKubernetesResource, ?, io.fabric8.kubernetes.client.dsl.Resource<GenericKubernetesResource>> resources(
            KubernetesClient admin, WorkloadKind kind) {
        return admin.genericKubernetesResources(GROUP + "/v1", kind.resourceKind()).inNamespace("default");
    }

    private static void awaitStatus(KubernetesClient admin) {
        for (WorkloadKind kind : WORKLOADS.keySet()) {
            await().atMost(PATIENCE)
                    .until(() -> resources(admin, kind).withName("one").get().get("status", "phase") != null);
        }
    }

    private static int replicas(KubernetesClient admin) {
        return admin.apps().deployments().inNamespace("default").withName("one").get().getSpec().getReplicas();
    }

    /** What the roles of a release allow, in words such as {@code patch apps/deployments}. */
    private static Set<String> granted(HelmRelease release) {
        Set<String> granted = new TreeSet<>();
        KubernetesClient admin = release.cluster().client();
        Stream.concat(
                release.manifest().stream().filter(object -> object.getKind().equals("ClusterRole"))
                        .map(object -> admin.rbac().clusterRoles().withName(object.getMetadata().getName()).get())
                        .map(ClusterRole::getRules),
                release.manifest().stream().filter(object -> object.getKind().equals("Role"))
                        .map(object -> admin.rbac().roles().inNamespace(object.getMetadata().getNamespace())
                                .withName(object.getMetadata().getName()).get())
                        .map(Role::getRules))
                .flatMap(List<PolicyRule>::stream)
                .forEach(rule -> rule.getVerbs().forEach(verb -> rule.getApiGroups().forEach(group -> rule
                        .getResources()
                        .forEach(resource -> granted.add(RecordedRequests.right(verb, group, resource))))));
        return granted;
    }
}
