package dev.highlander.e2e;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A namespace with a generated name, which remembers the last state of each of its pods, also after their deletion. */
final class TestNamespace implements AutoCloseable {
    /** An attached kubectl can lose the end of the output of a container that exits at once. The image has no {@code sleep}. */
    private static final String THEN_WAIT = "highlander \"$@\" || exit; exec 4<> <(:); read -t 1 -u 4; exit 0";

    private final Cluster cluster;
    private final String name;
    private final SharedIndexInformer<Pod> informer;
    private final Map<String, Pod> lastSeen = new ConcurrentHashMap<>();

    TestNamespace(Cluster cluster, String prefix) {
        this.cluster = cluster;
        name = Cluster.name(cluster.client()
                .resource(new NamespaceBuilder().withNewMetadata().withGenerateName(prefix + "-").endMetadata().build())
                .create());
        Cluster.await("the ServiceAccount of " + name)
                .until(() -> cluster.client().serviceAccounts().inNamespace(name).withName("default").get() != null);
        informer = cluster.client().pods().inNamespace(name).inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {
                lastSeen.put(pod.getMetadata().getUid(), pod);
            }

            @Override
            public void onUpdate(Pod before, Pod pod) {
                onAdd(pod);
            }

            @Override
            public void onDelete(Pod pod, boolean stale) {
                onAdd(pod);
            }
        });
    }

    Cluster cluster() {
        return cluster;
    }

    String name() {
        return name;
    }

    /** The pods with this value of the label {@code app}, terminating ones included. */
    List<Pod> pods(String app) {
        return informer.getStore().list().stream().filter(pod -> app.equals(pod.getMetadata().getLabels().get("app")))
                .toList();
    }

    Optional<Pod> lastSeen(String uid) {
        return Optional.ofNullable(lastSeen.get(uid));
    }

    /** The Warning events, as {@code OBJECT REASON: MESSAGE}. */
    List<String> warnings() {
        return cluster.client().v1().events().inNamespace(name).withField("type", "Warning").list().getItems().stream()
                .map(event -> event.getInvolvedObject().getName() + " " + event.getReason() + ": " + event.getMessage())
                .toList();
    }

    /** Guards a manifest with the product image's {@code highlander inject}. */
    String inject(String manifest) {
        return injectWith(Release.IMAGE, manifest, "--keep-replicas");
    }

    /** The same with another image, which is also that of the agents, and with these options. */
    String injectWith(String image, String manifest, String... options) {
        return Command.run(manifest, Stream.concat(Stream.of("kubectl", "run", "inject", "-n", name, "--image", image,
                "--stdin", "--rm", "--quiet", "--restart=Never", "--pod-running-timeout=3m", "--command", "--",
                "/bin/bash", "-c", THEN_WAIT, "bash", "inject", "-f", "-", "--image", image), Stream.of(options))
                .toList()).succeeded();
    }

    /** Waits until port 8000 of the Service {@code web} responds with a higher epoch, and returns that. */
    long awaitServedEpochAbove(long epoch) {
        return new EpochService(cluster, name, "web").awaitEpochAbove(epoch);
    }

    @Override
    public void close() {
        informer.close();
        cluster.client().namespaces().withName(name).delete();
    }
}
