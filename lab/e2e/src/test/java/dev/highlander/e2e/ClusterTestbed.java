package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.generated.Testbed;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The cluster as generated cases use it. It removes its namespaces and its controller when it is closed. */
final class ClusterTestbed implements Testbed, AutoCloseable {
    private final Cluster cluster;
    private final TestNamespace namespace;
    /** Guarded by {@code this}; installed for the first case that needs a controller. */
    private @Nullable Release release;
    /** Guarded by {@code this}; started with the first controller. */
    private @Nullable VersionedRegistry registry;
    /** The controllers of single cases, by the namespace that each serves. */
    private final Map<String, Release> ownReleases = new ConcurrentHashMap<>();

    /** Starts one pod for all runs of {@code inject}. No case needs it during a cut. */
    ClusterTestbed(Cluster cluster) {
        this.cluster = cluster;
        namespace = new TestNamespace(cluster, "generated");
        cluster.apply(namespace.name(), """
                apiVersion: v1
                kind: Pod
                metadata: {name: inject}
                spec:
                  nodeName: %s
                  terminationGracePeriodSeconds: 1
                  containers: [{name: inject, image: '%s', command: [bash], stdin: true}]
                """.formatted(Cluster.NODE, Release.IMAGE));
        cluster.kubectl("wait pod/inject --for=condition=Ready --timeout=3m -n " + namespace.name());
    }

    @Override
    public KubernetesClient client() {
        return cluster.client();
    }

    @Override
    public void run(String input, List<String> words) {
        Command.run(input, words).succeeded();
    }

    @Override
    public String inject(String manifest) {
        return Command.run(manifest, List.of("kubectl", "exec", "inject", "--stdin", "-n", namespace.name(), "--",
                "highlander", "inject", "--image", Release.IMAGE)).succeeded();
    }

    @Override
    public String namespace(boolean withController) {
        return withController ? release().namespace() : namespace.name();
    }

    @Override
    public synchronized String installController() {
        // The first release has the policies of the whole cluster, and must outlast the others.
        Release own = install(release().name() + "-" + ownReleases.size(), 1);
        ownReleases.put(own.namespace(), own);
        return own.namespace();
    }

    @Override
    public void rotateCertificate(String served) {
        Release own = ownRelease(served);
        Webhooks webhooks = new Webhooks(own);
        List<String> before = webhooks.authorities();
        cluster.kubectl("rollout restart " + own.controllers().workload() + " -n " + own.controllers().namespace());
        own.controllers().awaitReady();
        Cluster.await("only a new CA")
                .untilAsserted(() -> assertThat(webhooks.authorities()).hasSize(1).doesNotContainAnyElementsOf(before));
    }

    @Override
    public void uninstallController(String served) {
        Release own = ownRelease(served);
        run("", List.of("helm", "uninstall", "--ignore-not-found", own.name(), "-n", own.controllers().namespace()));
        assertThat(cluster.kubectl(
                "get mutatingwebhookconfigurations,validatingwebhookconfigurations,validatingadmissionpolicies -o name"))
                .doesNotContain(new Webhooks(own).name());
    }

    @Override
    public void removeController(String served) {
        uninstallController(served);
        cluster.kubectl("delete namespace --wait=false " + served + " " + ownRelease(served).controllers().namespace());
    }

    @Override
    public Path newDirectory(String prefix) {
        return cluster.newDirectory(prefix);
    }

    @Override
    public void cut(String node) {
        cluster.script("cut", List.of(node));
    }

    @Override
    public void reconnect(String node) {
        cluster.script("reconnect", List.of(node));
        cluster.kubectl("wait --for=condition=Ready --timeout=3m node/" + node);
    }

    @Override
    public synchronized void close() {
        namespace.close();
        if (release != null) {
            release.uninstall();
        }
        if (registry != null) {
            registry.close();
        }
    }

    /** The default chart. It serves one namespace and not all, because some cases are to have no controller. */
    private synchronized Release release() {
        if (release == null) {
            registry = new VersionedRegistry(cluster);
            release = install(namespace.name() + "-served", 3);
        }
        return release;
    }

    private Release install(String name, int controllers) {
        return Release.install(cluster, name,
                "{replicaCount: " + controllers + ", guard: " + VersionedRegistry.GUARD_VALUES + "}");
    }

    private Release ownRelease(String served) {
        return Objects.requireNonNull(ownReleases.get(served), served);
    }
}
