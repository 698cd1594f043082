package dev.highlander.controlplane.controllers;

import dev.highlander.controlplane.controllers.autoscale.HorizontalAutoscaler;
import dev.highlander.controlplane.controllers.cronjob.CronJobController;
import dev.highlander.controlplane.controllers.daemon.DaemonSetController;
import dev.highlander.controlplane.controllers.defaults.ApiServiceController;
import dev.highlander.controlplane.controllers.defaults.NamespaceDefaultsController;
import dev.highlander.controlplane.controllers.deployment.DeploymentController;
import dev.highlander.controlplane.controllers.discovery.MetadataClient;
import dev.highlander.controlplane.controllers.disruption.DisruptionController;
import dev.highlander.controlplane.controllers.disruption.StaleDisruptions;
import dev.highlander.controlplane.controllers.endpoint.EndpointSliceController;
import dev.highlander.controlplane.controllers.endpoint.EndpointSliceMirroring;
import dev.highlander.controlplane.controllers.endpoint.EndpointsController;
import dev.highlander.controlplane.controllers.event.EventExpiry;
import dev.highlander.controlplane.controllers.garbage.GarbageCollector;
import dev.highlander.controlplane.controllers.job.ExpiredJobs;
import dev.highlander.controlplane.controllers.job.JobController;
import dev.highlander.controlplane.controllers.job.LeftPods;
import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.namespace.NamespaceController;
import dev.highlander.controlplane.controllers.node.NodeController;
import dev.highlander.controlplane.controllers.node.TaintEvictionController;
import dev.highlander.controlplane.controllers.pod.PodGarbageController;
import dev.highlander.controlplane.controllers.quota.QuotaController;
import dev.highlander.controlplane.controllers.replica.ReplicaController;
import dev.highlander.controlplane.controllers.role.AggregatedRoles;
import dev.highlander.controlplane.controllers.stateful.StatefulSetController;
import dev.highlander.controlplane.controllers.token.TokenSecretController;
import dev.highlander.controlplane.controllers.volume.EphemeralClaims;
import dev.highlander.controlplane.controllers.volume.ProtectionController;
import dev.highlander.controlplane.controllers.volume.VolumeController;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.informer.Omissions;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all built-in controllers on shared informers, like kube-controller-manager.
 *
 * <p>They start once the caches have synced. Use leader election for several instances: preconditions keep each write
 * safe, but two instances would do everything twice.
 */
public final class Controllers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Controllers.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(5);

    private final Informers informers;
    private final MetadataClient metadata;
    private final GarbageCollector garbage;
    private final ClusterView view;
    /** In the order of their start. */
    private final List<ControlLoop> loops;
    private final Thread starter;
    // Both guarded by this.
    private TimeSource.@Nullable Cancellable collecting;
    private boolean closed;

    /**
     * The controllers' options.
     *
     * @param rootCa the cluster's CA certificate in PEM, published in a ConfigMap in each namespace; empty to disable
     *     that
     * @param endedPods the number of terminated pods to keep
     * @param workers the garbage collector's concurrency
     * @param collectingAfter the garbage collector's start delay
     * @param apiServer the endpoint of the {@code kubernetes} Service; empty to omit the Service
     */
    public record Options(Optional<String> rootCa, int endedPods, int workers, Duration collectingAfter,
            Optional<ApiServiceController.Place> apiServer) {
        /** No CA, 12,500 ended pods as in Kubernetes, 20 workers. */
        public static final Options DEFAULT = new Options(Optional.empty(), 12_500, 20, Duration.ZERO,
                Optional.empty());

        /** Returns a copy with a CA certificate. */
        public Options withRootCa(String pem) {
            return new Options(Optional.of(pem), endedPods, workers, collectingAfter, apiServer);
        }

        /** Returns a copy that delays the garbage collector. It misses nothing, because it starts from a full list. */
        public Options withCollectingAfter(Duration delay) {
            return new Options(rootCa, endedPods, workers, delay, apiServer);
        }

        /** Returns a copy that maintains the {@code kubernetes} Service. */
        public Options withApiServer(ApiServiceController.Place place) {
            return new Options(rootCa, endedPods, workers, collectingAfter, Optional.of(place));
        }
    }

    private Controllers(KubernetesClient client, Options options, TimeSource time, InstantSource clock) {
        this.informers = Informers.withResync(time);
        this.metadata = new MetadataClient(client);
        this.view = new ClusterView(client, informers, time, clock);
        var leases = informers.watch(client, Lease.class).inNamespace(NodeController.LEASES).start();
        var accounts = informers
                .watch(client, ServiceAccount.class)
                .withField("metadata.name", NamespaceDefaultsController.SERVICE_ACCOUNT)
                .start();
        var certificates = informers
                .watch(client, ConfigMap.class)
                .withField("metadata.name", NamespaceDefaultsController.ROOT_CA)
                .start();
        var tokens = informers.watch(client, Secret.class).withField("type", TokenSecretController.TYPE).start();
        // Only their changes matter, and their parsed schemas would take megabytes.
        var definitions = informers.watch(client, CustomResourceDefinition.class)
                .without(Omissions.NONE.and(CustomResourceDefinition.class, "spec")).start();
        var namespaces = view.all(Namespace.class);
        var nodes = view.all(Node.class);
        var pods = view.all(Pod.class);

        this.garbage = new GarbageCollector(client, metadata, definitions, time, options.workers());
        List<ControlLoop> all = new ArrayList<>(List.of(
                new NamespaceDefaultsController(client, namespaces, accounts, certificates, options.rootCa(), time),
                new NamespaceController(client, metadata, namespaces, time, clock),
                new NodeController(client, nodes, leases, pods, time, clock),
                new TaintEvictionController(client, nodes, pods, time, clock),
                new PodGarbageController(client, pods, nodes, options.endedPods(), time, clock),
                new EventExpiry(client, EventExpiry.LIFE, time, clock),
                new AggregatedRoles(view),
                ReplicaController.ofReplicaSets(view),
                ReplicaController.ofReplicationControllers(view),
                new DeploymentController(view),
                new StatefulSetController(view),
                new DaemonSetController(view),
                new VolumeController(view),
                new ProtectionController(view),
                new EphemeralClaims(view),
                new JobController(view),
                new LeftPods(view),
                new ExpiredJobs(view),
                new CronJobController(view, ZoneId.systemDefault()),
                new EndpointsController(view),
                new EndpointSliceController(view),
                new EndpointSliceMirroring(view),
                new DisruptionController(view),
                new StaleDisruptions(view),
                new QuotaController(view),
                new HorizontalAutoscaler(view),
                new TokenSecretController(view, tokens, options.rootCa())));
        options.apiServer().ifPresent(place -> all.add(new ApiServiceController(view, place)));
        this.loops = List.copyOf(all);
        this.starter = Thread.ofVirtual().name("controllers-start").unstarted(() -> {
            if (start()) {
                collectAfter(options.collectingAfter(), time);
            }
        });
    }

    /**
     * Starts all controllers in the background. They begin once the caches have synced.
     *
     * @param client must outlive the controllers
     * @param time the monotonic clock for delays
     * @param clock the wall clock for conditions, taints and events
     */
    public static Controllers start(KubernetesClient client, Options options, TimeSource time, InstantSource clock) {
        Controllers controllers = new Controllers(client, options, time, clock);
        controllers.starter.start();
        return controllers;
    }

    /** Whether the shared informers and the garbage collector's informers have synced. */
    public boolean ready() {
        return informers.synced() && garbage.complete();
    }

    /** Stops the controllers in reverse order, each with a bounded wait, and then their informers. Idempotent. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (collecting != null) {
                collecting.cancel();
            }
        }
        starter.interrupt();
        try {
            starter.join(SYNC_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        garbage.close();
        for (ControlLoop loop : loops.reversed()) {
            try {
                loop.close();
            } catch (RuntimeException e) {
                log.warn("controller={} failed to close", loop.getClass().getSimpleName(), e);
            }
        }
        view.close();
        informers.close();
        metadata.close();
    }

    /** Waits for the caches and starts the controllers. Returns false if closed before. */
    private boolean start() {
        try {
            while (!informers.awaitSync(Duration.ofMinutes(1))) {
                log.warn("the controllers are still waiting for their informer caches to sync");
            }
            loops.forEach(ControlLoop::start);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized void collectAfter(Duration delay, TimeSource time) {
        if (delay.isZero()) {
            collect();
        } else if (!closed) {
            collecting = time.after(delay, this::collect);
        }
    }

    private synchronized void collect() {
        if (!closed) {
            garbage.start();
        }
    }
}
