package dev.highlander.controlplane.scheduler;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.scheduler.model.BudgetFacts;
import dev.highlander.controlplane.scheduler.model.ClaimFacts;
import dev.highlander.controlplane.scheduler.model.NodeFacts;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.StorageClassFacts;
import dev.highlander.controlplane.scheduler.model.VolumeFacts;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.informer.Omissions;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler's informers, which pass cluster events to the {@link Planner}. Objects are parsed on the informers'
 * threads, outside the planner's lock.
 */
final class SchedulerInformers implements AutoCloseable {
    private final Informers informers;
    private final Consumer<ObjLongConsumer<Planner>> tell;
    private final Informer<Pod> pods;

    /**
     * Starts the informers.
     *
     * @param tell runs updates one at a time, passing each the planner and the current time
     * @param nodeSeen receives each node that the planner has just been told of
     */
    SchedulerInformers(KubernetesClient client, Consumer<ObjLongConsumer<Planner>> tell, Consumer<Node> nodeSeen,
            TimeSource time) {
        this.informers = Informers.withResync(time);
        this.tell = tell;
        watch(client, Namespace.class, this::seen,
                (planner, name, _) -> planner.learn(cluster -> cluster.removeNamespace(name.name())));
        watch(client, Node.class, node -> {
            NodeFacts facts = NodeFacts.of(node);
            return (planner, now) -> {
                planner.seen(facts, now);
                nodeSeen.accept(node);
            };
        }, (planner, name, now) -> planner.nodeGone(name.name(), now));
        watch(client, StorageClass.class, found -> {
            StorageClassFacts facts = StorageClassFacts.of(found);
            return (planner, now) -> planner.seenStorage(storage -> storage.put(facts), _ -> true, now);
        }, (planner, name, _) -> planner.learn(cluster -> cluster.storage().removeClass(name.name())));
        watch(client, PersistentVolume.class, found -> {
            VolumeFacts facts = VolumeFacts.of(found);
            return (planner, now) -> planner.seenStorage(storage -> storage.put(facts), _ -> true, now);
        }, (planner, name, _) -> planner.learn(cluster -> cluster.storage().removeVolume(name.name())));
        watch(client, PersistentVolumeClaim.class, this::seen,
                (planner, name, now) -> planner.seenStorage(storage -> storage.removeClaim(name.toString()),
                        _ -> false, now));
        watch(client, PodDisruptionBudget.class, found -> {
            BudgetFacts facts = BudgetFacts.of(found);
            return (planner, _) -> planner.learn(cluster -> cluster.put(facts));
        }, (planner, name, _) -> planner.learn(cluster -> cluster.removeBudget(name)));
        watch(client, Service.class, SchedulerInformers::seen,
                (planner, name, _) -> planner.learn(cluster -> cluster.services().removeService(name)));
        // Use the controllers' omissions, so that in one process both share each decoded pod.
        this.pods = informers.watch(client, Pod.class).without(Omissions.POD_COMMANDS).handler(handler(pod -> {
            PodFacts facts = PodFacts.of(pod);
            return (planner, now) -> planner.seen(facts, now);
        }, pod -> (planner, now) -> planner.gone(pod.getMetadata().getUid(), now))).start();
    }

    /** Notifies the planner of a deleted object. */
    @FunctionalInterface
    private interface DeleteHandler {
        void tell(Planner planner, NamespacedName name, long now);
    }

    /** Waits for the informer caches to sync. Returns false on timeout. */
    boolean awaitSync(Duration bound) throws InterruptedException {
        return informers.awaitSync(bound);
    }

    /** Returns the cached pod, or null if it was deleted or recreated. */
    @Nullable
    Pod pod(PodFacts pod) {
        Pod found = pods.get(pod.name().toString());
        return found != null && pod.uid().equals(found.getMetadata().getUid()) ? found : null;
    }

    @Override
    public void close() {
        informers.close();
    }

    private ObjLongConsumer<Planner> seen(Namespace namespace) {
        Map<String, String> labels = requireNonNullElse(namespace.getMetadata().getLabels(), Map.<String, String>of());
        return (planner, now) -> planner.seenNamespace(namespace.getMetadata().getName(), labels, now);
    }

    private ObjLongConsumer<Planner> seen(PersistentVolumeClaim claim) {
        ClaimFacts facts = ClaimFacts.of(claim);
        return (planner, now) -> planner.seenStorage(storage -> storage.put(facts),
                pod -> pod.demands().claims().stream().anyMatch(use -> use.key().equals(facts.key())), now);
    }

    private static ObjLongConsumer<Planner> seen(Service service) {
        Map<String, String> selector = service.getSpec() == null
                ? Map.of()
                : requireNonNullElse(service.getSpec().getSelector(), Map.<String, String>of());
        return (planner, _) -> planner
                .learn(cluster -> cluster.services().putService(NamespacedName.of(service), selector));
    }

    private <T extends HasMetadata> void watch(KubernetesClient client, Class<T> type,
            Function<T, ObjLongConsumer<Planner>> seen, DeleteHandler gone) {
        informers.watch(client, type).handler(handler(seen, last -> {
            NamespacedName name = NamespacedName.of(last);
            return (planner, now) -> gone.tell(planner, name, now);
        })).start();
    }

    private <T extends HasMetadata> ResourceEventHandler<T> handler(Function<T, ObjLongConsumer<Planner>> seen,
            Function<T, ObjLongConsumer<Planner>> gone) {
        return new ResourceEventHandler<>() {
            @Override
            public void onAdd(T added) {
                tell.accept(seen.apply(added));
            }

            @Override
            public void onUpdate(T before, T after) {
                // A relist shows an object that was deleted and recreated as one update.
                if (!Objects.equals(before.getMetadata().getUid(), after.getMetadata().getUid())) {
                    onDelete(before, true);
                }
                tell.accept(seen.apply(after));
            }

            @Override
            public void onDelete(T last, boolean finalStateUnknown) {
                tell.accept(gone.apply(last));
            }
        };
    }
}
