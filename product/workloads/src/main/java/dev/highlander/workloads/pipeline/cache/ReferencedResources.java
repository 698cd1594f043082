package dev.highlander.workloads.pipeline.cache;

import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.WorkloadSettings;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The custom resources from which the config file takes a spec, in namespaces that the controller does not serve. The {@link InformerCache} may have
 * dropped them before the file named them, so each has a watch of its own. Thread-safe.
 */
public final class ReferencedResources implements AutoCloseable {
    private final KubernetesClient client;
    private final WorkloadSettings settings;
    private final Consumer<WorkloadKey> changed;
    private final Map<WorkloadKey, Watch> watches = new ConcurrentHashMap<>();
    /** Guarded by this. */
    private boolean closed;

    /** The resource, or that it does not exist. */
    public record Lookup(Optional<WorkloadResource> resource) {}

    private record Watch(Informers owner, Informer<? extends WorkloadResource> informer,
            CompletableFuture<Void> listed) {}

    public ReferencedResources(KubernetesClient client, WorkloadSettings settings, Consumer<WorkloadKey> changed) {
        this.client = client;
        this.settings = settings;
        this.changed = changed;
    }

    /** Watches these from now on, as far as they need it, and no others. */
    public synchronized void follow(Set<WorkloadKey> targets) {
        Map.copyOf(watches).forEach((key, watch) -> {
            if (!targets.contains(key)) {
                watches.remove(key);
                watch.owner.close();
            }
        });
        targets.stream().filter(key -> !closed && mayBeDropped(key) && !watches.containsKey(key)).forEach(this::start);
    }

    /** Whether only a watch of its own can tell that a resource does not exist. */
    public boolean mayBeDropped(WorkloadKey key) {
        return !settings.everyNamespace() && !settings.namespace().equals(key.namespace());
    }

    /** Empty until its watch has listed it. */
    public Optional<Lookup> get(WorkloadKey key) {
        return Optional.ofNullable(watches.get(key))
                .filter(watch -> watch.listed.isDone() && !watch.listed.isCompletedExceptionally())
                .map(watch -> new Lookup(Optional.ofNullable(watch.informer.get(key.namespace() + "/" + key.name()))));
    }

    @Override
    public synchronized void close() {
        closed = true;
        follow(Set.of());
    }

    private void start(WorkloadKey key) {
        Informers owner = new Informers();
        Informer<? extends WorkloadResource> informer = owner.watch(client, CustomResources.type(key.kind()))
                .inNamespace(key.namespace()).withField("metadata.name", key.name())
                .feed(WorkloadResource::key, changed)
                .start();
        Watch watch = new Watch(owner, informer, owner.whenSynced());
        watches.put(key, watch);
        var _ = watch.listed.thenRunAsync(() -> changed.accept(key), Thread::startVirtualThread);
    }
}
