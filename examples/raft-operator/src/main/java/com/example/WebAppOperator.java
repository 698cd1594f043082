package com.example;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.StaleEpochException;
import dev.highlander.ownership.raft.RaftConfig;
import dev.highlander.ownership.raft.RaftNode;
import dev.highlander.ownership.raft.RaftStatus;
import dev.highlander.ownership.time.SystemTime;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Every replica watches its namespace and takes part in Raft. Only the leader reconciles. */
public class WebAppOperator implements ResourceEventHandler<HasMetadata> {
    static final String NAME = "webapp-operator";
    private static final String GROUP = "default";

    private final KubernetesClient client = new KubernetesClientBuilder().build();
    // Untyped, so that one WebApp that does not fit the class cannot stop the informer.
    private final SharedIndexInformer<GenericKubernetesResource> apps = client
            .genericKubernetesResources(ResourceDefinitionContext.fromResourceType(WebApp.class)).runnableInformer(0);
    private final List<SharedIndexInformer<? extends HasMetadata>> informers = List.of(apps,
            client.apps().deployments().withLabel(WebAppReconciler.LABEL).runnableInformer(0),
            client.services().withLabel(WebAppReconciler.LABEL).runnableInformer(0));
    private final BlockingQueue<String> queue = new LinkedBlockingQueue<>();

    public static void main(String[] arguments) throws IOException {
        Security.setProperty("networkaddress.cache.ttl", "1"); // a recreated pod has a new address
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        RaftConfig config = RaftConfig.fromEnvironment(System.getenv());
        WebAppOperator operator = new WebAppOperator();
        operator.watch();

        RaftNode node = RaftNode.start(config, new SystemTime("operator-time"), InstantSource.system());
        Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // hands the leadership over
        node.requireHealthy(GROUP, operator::canWork);
        node.whileLeader(GROUP, operator::lead);
        serveReadiness(node);
    }

    private void watch() {
        // Once started, an informer retries after any error.
        informers.forEach(informer -> informer.exceptionHandler((started, error) -> started).addEventHandler(this).run());
    }

    /** Raft does not notice a lost API server, and to an informer it may look like a quiet one. */
    private boolean canWork() {
        client.services().withName(NAME).get();
        return informers.stream().allMatch(SharedIndexInformer::isWatching);
    }

    /** Runs until the leadership ends, which interrupts the thread. */
    private void lead(Ownership ownership) throws InterruptedException {
        System.out.println(ownership.holder().name() + " leads with epoch " + ownership.epoch());
        FencedWriter writer = new FencedWriter(client, ownership);
        apps.getStore().list().forEach(this::onAdd); // puts the new epoch on every object
        while (ownership.isHeld()) {
            String name = queue.take();
            try {
                WebApp app = client.resources(WebApp.class).withName(name).get();
                if (app != null && !app.isMarkedForDeletion()) {
                    WebAppReconciler.reconcile(app, writer);
                }
            } catch (StaleEpochException | OwnershipLostException e) {
                throw e; // whileLeader steps down, or runs this method again if the lease is renewed
            } catch (RuntimeException e) {
                System.err.println("retrying WebApp " + name + " in a second: " + e.getMessage() + (e.getCause() == null ? "" : " " + e.getCause()));
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> enqueue(name));
            }
        }
    }

    /** A replica is ready while it votes, knows the leader and can work, so a rolling update keeps the quorum. */
    private static void serveReadiness(RaftNode node) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(8081), 0);
        server.createContext("/readyz", exchange -> {
            try (exchange) {
                RaftStatus status = node.replica(GROUP).status();
                List<String> voters = status.members().stream().filter(RaftStatus.Peer::votes).map(RaftStatus.Peer::id).toList();
                Optional<String> problem = node.whyNotReady(GROUP);
                exchange.sendResponseHeaders(problem.isEmpty() ? 200 : 503, 0);
                String body = "leader=" + status.leader() + " voters=" + voters + "\n" + problem.orElse("ready") + "\n";
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
    }

    private void enqueue(String name) {
        if (!queue.contains(name)) {
            queue.add(name);
        }
    }

    @Override
    public void onAdd(HasMetadata object) {
        enqueue(object.getMetadata().getName());
    }

    @Override
    public void onUpdate(HasMetadata before, HasMetadata object) {
        onAdd(object);
    }

    @Override
    public void onDelete(HasMetadata object, boolean finalStateUnknown) {
        onAdd(object);
    }
}
