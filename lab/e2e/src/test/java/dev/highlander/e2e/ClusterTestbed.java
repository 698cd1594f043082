package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.generated.Testbed;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The cluster as generated cases use it. It removes its namespaces and its controllers when it is closed. */
final class ClusterTestbed implements Testbed, AutoCloseable {
    private final Cluster cluster;
    private final TestNamespace namespace;
    /** Guarded by {@code this}; installed for the first case that needs a controller. */
    private @Nullable Release release;
    /** Guarded by {@code this}; started with the first controller. */
    private @Nullable VersionedRegistry registry;
    /** Guarded by {@code this}. Each install gets new namespaces, because those of the last may still be terminating. */
    private int installs;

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
    public String namespace() {
        return namespace.name();
    }

    @Override
    public synchronized void installControllers() {
        if (registry == null) {
            registry = new VersionedRegistry(cluster);
        }
        if (release == null) {
            release = Release.installWithRegistry(cluster, namespace.name() + "-" + installs++);
            release.controllers().awaitSpread();
        }
    }

    @Override
    public synchronized void rotateCertificate() {
        Release installed = Objects.requireNonNull(release);
        Controllers controllers = installed.controllers();
        Webhooks webhooks = new Webhooks(installed);
        List<String> before = webhooks.authorities();
        cluster.kubectl("rollout restart " + controllers.workload() + " -n " + controllers.namespace());
        controllers.awaitReady().awaitSpread();
        Cluster.await("only new CAs")
                .untilAsserted(
                        () -> assertThat(webhooks.authorities()).isNotEmpty().doesNotContainAnyElementsOf(before));
    }

    @Override
    public synchronized void uninstallControllers() {
        Release installed = Objects.requireNonNull(release);
        release = null;
        installed.uninstall();
        assertThat(cluster.kubectl(
                "get mutatingwebhookconfigurations,validatingwebhookconfigurations,validatingadmissionpolicies -o name"))
                .doesNotContain(new Webhooks(installed).name());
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
}
