package dev.highlander.bench.failover;

import dev.highlander.bench.election.AtExit;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A failover run's access to the cluster: a temporary namespace, an informer for its pods, and operations on nodes. */
final class ClusterView implements AutoCloseable {
    static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    private final KubernetesClient client;
    private final String namespace;
    private final AtExit.Pending removal;
    private final SharedIndexInformer<Pod> pods;
    private final Map<String, Duration> created = new ConcurrentHashMap<>();

    ClusterView(Path kubeconfig, Supplier<Duration> clock) {
        this(kubeconfig, clock, new ReadyTimes());
    }

    /** Also records when pods become ready. */
    ClusterView(Path kubeconfig, Supplier<Duration> clock, ReadyTimes ready) {
        Config config = Kubeconfigs.read(kubeconfig);
        config.setHttpProxy(null);
        config.setHttpsProxy(null);
        client = new KubernetesClientBuilder().withConfig(config).build();
        namespace = client
                .resource(new NamespaceBuilder().withNewMetadata().withGenerateName("failover-").endMetadata().build())
                .create().getMetadata().getName();
        // Delete the namespace even if the run is interrupted, so that its CPU-heavy pods do not stay in the cluster.
        removal = AtExit.add(() -> client.namespaces().withName(namespace).delete());
        pods = client.pods().inNamespace(namespace).inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {
                created.computeIfAbsent(pod.getMetadata().getUid(), _ -> clock.get());
                ready.observe(pod, clock.get());
            }

            @Override
            public void onUpdate(Pod before, Pod pod) {
                onAdd(pod);
            }

            @Override
            public void onDelete(Pod pod, boolean stale) {
                // Its creation time is still needed.
            }
        });
    }

    KubernetesClient client() {
        return client;
    }

    String namespace() {
        return namespace;
    }

    List<HasMetadata> create(String yaml) {
        return client.load(new ByteArrayInputStream(yaml.getBytes(StandardCharsets.UTF_8))).inNamespace(namespace)
                .create();
    }

    /** The pods with this value of the label {@code witness}. */
    List<Pod> podsOf(String program) {
        return pods.getStore().list().stream()
                .filter(pod -> program.equals(pod.getMetadata().getLabels().get("witness"))).toList();
    }

    List<Pod> podsOn(String node) {
        return pods.getStore().list().stream().filter(pod -> node.equals(pod.getSpec().getNodeName())).toList();
    }

    List<String> uidsOn(String node) {
        return podsOn(node).stream().map(pod -> pod.getMetadata().getUid()).toList();
    }

    /** When the pod with a uid was first seen. */
    Optional<Duration> created(String uid) {
        return Optional.ofNullable(created.get(uid));
    }

    boolean responds() {
        try {
            return client.namespaces().withName(namespace).get() != null;
        } catch (KubernetesClientException _) {
            return false;
        }
    }

    /** What a pod's Lease says about witnesses; empty if it cannot be read. */
    Optional<WitnessedLease> leaseOf(Pod pod) {
        try {
            return new RemoteLeaseObject(new ClientApi(client, Duration.ofSeconds(10)), namespace,
                    GuardedPod.lease(pod).orElseThrow()).read().map(WitnessedLease::new);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    void cordon(String node, boolean cordoned) {
        client.nodes().withName(node).patch(MERGE, "{\"spec\":{\"unschedulable\":" + cordoned + "}}");
    }

    /** Whether a node is ready, and has no taint but that of a cordon. */
    boolean isReady(String name) {
        Node node = client.nodes().withName(name).get();
        return node != null
                && node.getSpec().getTaints().stream().allMatch(taint -> taint.getKey().endsWith("/unschedulable"))
                && node.getStatus().getConditions().stream()
                        .anyMatch(condition -> condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }

    @Override
    public void close() {
        try (client; pods) {
            if (removal.cancel()) {
                client.namespaces().withName(namespace).delete();
            }
        }
    }
}
