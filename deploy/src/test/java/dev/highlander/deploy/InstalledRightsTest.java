package dev.highlander.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.controller.Definitions;
import dev.highlander.app.doctor.Finding;
import dev.highlander.app.doctor.PermissionCheck;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Under exactly the rights of each documented install, a controller starts guarded workloads and offers itself as their witness. No request is refused,
 * and {@code doctor} agrees.
 */
@Tag("integration")
class InstalledRightsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String RELEASE = "k8-highlander";
    /** The controller's own namespace, and another one. */
    private static final List<String> NAMESPACES = List.of("default", "kube-public");

    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    @AutoClose
    private final SystemTime time = new SystemTime("test-time");
    private final KubernetesClient admin = cluster.client();
    private final RecordedRequests requests = new RecordedRequests(cluster.handler());

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"allNamespaces, false", "allNamespaces, true", "rbac.namespaces[0], kube-public",
        "guard.moveVolumes, false"})
    void theChartGrantsEnough(String key, String value) throws Exception {
        HelmRelease _ = HelmRelease.installWithCrds(cluster, RELEASE, RELEASE, Map.of(key, value));
        HighlanderConfig config = config(
                requireNonNull(admin.configMaps().inNamespace(RELEASE).withName(RELEASE).require().getData()
                        .get("config.yaml")));

        try (KubernetesClient account = account(RELEASE)) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(new PermissionCheck(account, config).run())
                    .allMatch(finding -> finding.level() == Finding.Level.OK));
            assertWitnessesGuardedWorkloads(account, config);
        }
    }

    /** These have no admission policy, and so must not grant {@code nodes/status}. */
    @ParameterizedTest
    @CsvSource({"kubernetes, deployment.yaml, k8-highlander", "raft/base, rbac.yaml, highlander"})
    void theManifestsGrantEnough(Path manifests, String roles, String name) throws Exception {
        Definitions.install(admin, CustomResources.GROUP);
        for (String file : List.of("namespace.yaml", roles)) {
            HelmRelease.objects(Files.readString(manifests.resolve(file)))
                    .forEach(object -> admin.resource(object).create());
        }
        HighlanderConfig config = config("storageType: lease");

        try (KubernetesClient account = account(name)) {
            assertWitnessesGuardedWorkloads(account, config);
            assertThat(new PermissionCheck(account, config).run()).singleElement().satisfies(finding -> {
                assertThat(finding.level()).isEqualTo(Finding.Level.WARN);
                assertThat(finding.message()).contains("nodes/status");
                assertThat(finding.remedy()).contains("admission policy");
            });
        }
    }

    private void assertWitnessesGuardedWorkloads(KubernetesClient account, HighlanderConfig config) throws Exception {
        WorkloadSettings settings = WorkloadSettings
                .of(new RenderIdentity("a", "test", config.tenant()), config.namespace(), config.allNamespaces())
                .withGuard(config.guard());
        Promises promises = new Promises(new Witness("a", "place", "id-a", "127.0.0.1", 1, "node", ""), time);
        try (WorkloadController controller = WorkloadController.start(account, settings, List.of(),
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {});
                AutoCloseable _ = controller.tasks().serveAsWitness(promises)) {
            controller.lead(new OnlyLeader());
            for (String namespace : NAMESPACES) {
                Resource<Lease> lease = startHolder(namespace);
                await().atMost(TIMEOUT).failFast(() -> assertThat(requests.refused()).isEmpty())
                        .untilAsserted(() -> assertThat(
                                lease.require().getMetadata().getAnnotations().get(Field.WITNESS_OFFERS.annotation()))
                                .contains("id-a"));
                assertThat(controller.orders().suspend(new WorkloadKey(WorkloadKind.PROCESS, namespace, "one")))
                        .contains("is suspended");
            }
        }
        assertThat(requests.refused()).isEmpty();
    }

    /** Declares a guarded process, and takes its Lease as the agent in its pod would. */
    private Resource<Lease> startHolder(String namespace) {
        admin.resource(HelmRelease.objects("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadProcess
                metadata: {name: one, namespace: %s, labels: {%s: default}}
                spec: {image: busybox, script: {commands: [date]}, guard: {}}
                """.formatted(namespace, Marks.TENANT)).getFirst()).create();
        Pod pod = await().atMost(TIMEOUT).until(admin.pods().inNamespace(namespace).withName("one-pod")::get,
                Objects::nonNull);
        Resource<Lease> lease = admin.resources(Lease.class).inNamespace(namespace).withName("guard.process.one");
        lease.edit(free -> new LeaseBuilder(free).editMetadata().removeFromAnnotations(Field.RELEASED.annotation())
                .addToAnnotations(Field.CLAIM.annotation(), "claim")
                .addToAnnotations(Field.POD_UID.annotation(), pod.getMetadata().getUid())
                .addToAnnotations(Field.WITNESS_TERMS.annotation(), "claim,300000,key").endMetadata()
                .withNewSpec().withHolderIdentity("one-pod").withLeaseDurationSeconds(300).endSpec().build());
        return lease;
    }

    /** Each install names its account and its namespace alike. */
    private KubernetesClient account(String name) {
        return new LocalClients(requests).client(new TrustedUser("system:serviceaccount:" + name + ":" + name,
                List.of("system:serviceaccounts", "system:serviceaccounts:" + name, "system:authenticated")));
    }

    private HighlanderConfig config(String text) throws Exception {
        Path file = Files.writeString(folder.resolve("config.yaml"), text);
        return ConfigReader.load(new ConfigSources(Optional.of(file), Map.of(), Map.of(), "host")).config();
    }

    /** {@link LeastPrivilegeTest} covers the rights for the election. */
    static final class OnlyLeader implements Authority {
        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public boolean ownsTenant() {
            return true;
        }

        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            return action.run();
        }
    }
}
