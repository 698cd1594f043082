package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manifests for {@code kubectl apply -f} and {@code -k}, applied as docs/install.md and deploy/raft/README.md say. */
@ExtendWith(EndToEnd.class)
@Order(EndToEnd.AFTER_SHARED)
class ManifestTest {
    private final Cluster cluster;

    ManifestTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void emptyCluster() {
        cluster.reset();
    }

    @Test
    void plainManifestWithFencing() {
        cluster.kubectl("apply -f deploy/crds");
        cluster.kubectl("create namespace k8-highlander");
        cluster.kubectl(
                "create configmap k8-highlander-config --from-file=deploy/kubernetes/config.yaml -n k8-highlander");
        cluster.kubectl("apply -f deploy/kubernetes/deployment.yaml -f deploy/fencing/");
        Controllers controllers = defaultControllers();
        long firstEpoch = controllers.epoch();

        Workloads.assertRunAcrossHandOver(controllers);

        Command stale = cluster.tryKubectl("run stale --image=busybox:1.36 --dry-run=server"
                + " --labels=managed-by=k8-highlander,highlander.plexobject.io/tenant=default"
                + " --annotations=highlander.plexobject.io/epoch=" + firstEpoch);
        assertThat(stale.errors()).contains("epoch " + firstEpoch + " is stale");
    }

    /** Nobody applies the CRDs here: the controllers install them. */
    @Test
    void kustomizeBase() {
        cluster.kubectl("apply -k deploy/kubernetes");
        cluster.kubectl("apply -f deploy/fencing/");
        Controllers controllers = defaultControllers();

        Workloads.assertRunAcrossHandOver(controllers);
        Workloads.assertCronJobRuns(controllers, "first-cron");
    }

    /** There is one cluster, so east and west are each tried alone. */
    @ParameterizedTest
    @ValueSource(strings = {"redis", "two-cluster/east", "two-cluster/west"})
    void kustomizeWithRedis(String folder) throws IOException {
        try (StoreServer _ = StoreServer.redis(cluster)) {
            createSecret("k8-highlander-redis", "redis-password=" + StoreServer.PASSWORD);
            applyRendered(cluster.kubectl("kustomize deploy/kustomize/" + folder)
                    .replaceAll("redis(\\.example\\.com)?:6379", StoreServer.REDIS_ADDRESS));

            assertRunsWithStore();
        }
    }

    @Test
    void kustomizeWithPostgres() throws IOException {
        try (StoreServer _ = StoreServer.postgres(cluster)) {
            createSecret("k8-highlander-database", "databaseURL=" + StoreServer.POSTGRES_URL);
            cluster.kubectl("apply -k deploy/kustomize/postgres");

            assertRunsWithStore();
        }
    }

    @Test
    void kustomizeWithTwoTenants() {
        cluster.kubectl("apply -k deploy/kustomize/multi-tenant");

        for (String tenant : List.of("team-a", "team-b")) {
            Controllers controllers = new Controllers(cluster, tenant, "deployment/k8-highlander-" + tenant, tenant,
                    tenant)
                    .awaitReady();
            Workloads.assertRunAcrossHandOver(controllers);
            assertThat(controllers.workloads().values())
                    .allMatch(workload -> workload.path("namespace").asText().equals(tenant));
        }
    }

    /** cert-manager is not in the cluster: its objects are left out, and the Secret that it would write is supplied. */
    @ParameterizedTest
    @ValueSource(strings = {"self-signed", "self-signed-disk", "cert-manager", "cert-manager-disk"})
    void raft(String folder) {
        cluster.kubectl("apply -f deploy/raft/base/namespace.yaml -f deploy/fencing/");
        RaftCertificates.createSecret(cluster, "highlander", "highlander-raft-tls", "highlander-headless");
        cluster.addVolumes(folder.endsWith("-disk") ? 3 : 0);
        applyRendered(Stream.of(cluster.kubectl("kustomize deploy/raft/" + folder).split("(?m)^---\n"))
                .filter(object -> !object.startsWith("apiVersion: cert-manager.io/"))
                .collect(Collectors.joining("---\n")));
        Controllers controllers = new Controllers(cluster, "highlander", "statefulset/highlander", "default", "default")
                .awaitReady();

        Workloads.assertRunAcrossHandOver(controllers);
        Workloads.assertCronJobRuns(controllers, "first-cron");
    }

    private Controllers defaultControllers() {
        return new Controllers(cluster, "k8-highlander", "deployment/k8-highlander", "default", "default").awaitReady();
    }

    private void assertRunsWithStore() {
        Controllers controllers = defaultControllers();
        Workloads.assertRunAcrossHandOver(controllers);
        assertThat(controllers.get("/api/dbinfo")).contains(Cluster.NODE_ADDRESS);
    }

    private void createSecret(String name, String entry) {
        cluster.kubectl("apply -f deploy/kubernetes/namespace.yaml");
        cluster.kubectl("create secret generic " + name + " -n k8-highlander --from-literal=" + entry);
    }

    private void applyRendered(String objects) {
        Command.run(objects, List.of("kubectl", "apply", "-f", "-")).succeeded();
    }
}
