package dev.highlander.server.node;

import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Predicate;

/** An API server with TLS, one node with the process runtime, and a network client. */
final class NodeFixture {
    static final String NODE = "node-a";

    final TestCluster cluster;
    final KubernetesClient client;
    private final SystemTime time = new SystemTime("test-time");
    private final ProcessRuntime runtime;
    private final NodeAgent agent;

    NodeFixture(Path directory) throws Exception {
        LocalNodes nodes = new LocalNodes(InstantSource.system());
        cluster = TestCluster.start(TestCluster.Options.defaults().withNodeStreams(nodes));
        KubernetesClient own = cluster.client();
        // No controllers run here, so create what every pod mounts.
        own.resource(new ServiceAccountBuilder().withNewMetadata().withName("default").withNamespace("default")
                .endMetadata().build()).create();
        own.resource(new ConfigMapBuilder().withNewMetadata().withName("kube-root-ca.crt").withNamespace("default")
                .endMetadata().addToData("ca.crt", "none").build()).create();
        runtime = ProcessRuntime.open(directory.resolve("node"), InstantSource.system());
        agent = NodeAgent.start(own, runtime, NodeOptions.local(NODE, directory.resolve("node"), "v1.32.0"),
                InstantSource.system(), time);
        nodes.add(NODE, agent);
        client = new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(cluster.kubeconfig().toFile()))
                .build();
    }

    /** A container that runs a script. */
    static Container container(String script) {
        return new ContainerBuilder().withName("main").withImage("none").withCommand("sh", "-c", script).build();
    }

    /** Creates a pod and waits until it runs. */
    Pod run(String name, Container... containers) {
        client.resource(new PodBuilder().withNewMetadata().withName(name).withNamespace("default").endMetadata()
                .withNewSpec().withNodeName(NODE).withTerminationGracePeriodSeconds(1L).withContainers(containers)
                .endSpec().build()).create();
        return awaitPod(name, pod -> "Running".equals(pod.getStatus().getPhase()));
    }

    Pod awaitPod(String name, Predicate<Pod> condition) {
        return await("pod " + name).atMost(Duration.ofSeconds(60)).until(
                () -> client.pods().inNamespace("default").withName(name).get(),
                pod -> pod != null && pod.getStatus() != null && condition.test(pod));
    }

    void close() throws Exception {
        try {
            client.pods().inNamespace("default").withGracePeriod(0).delete();
            await("nothing left").until(() -> runtime.list().isEmpty());
        } finally {
            client.close();
            agent.close();
            runtime.close();
            cluster.close();
            time.close();
        }
    }
}
