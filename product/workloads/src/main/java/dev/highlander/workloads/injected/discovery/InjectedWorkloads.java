package dev.highlander.workloads.injected.discovery;

import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.pipeline.cache.PodDeletions;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Overrides;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A controller's cache of injected and labelled workloads. As with custom resources, those with its tenant's label are its own, and those without a label in the
 * namespaces that it serves. Thread-safe.
 */
public final class InjectedWorkloads implements AutoCloseable {
    private static final String BY_KEY = "workload";

    private final KubernetesClient client;
    private final WorkloadSettings settings;
    private final DesiredStates desired;
    private final Overrides overrides;
    private final HolderHistory holders;
    private final Consumer<WorkloadKey> listener;
    /** Apart from the controller's own, whose workloads do not wait for these. */
    private final Informers informers;
    private final Map<WorkloadKey, WorkloadStatus> statuses = new ConcurrentHashMap<>();
    private final Informer<Pod> pods;
    private final List<Informer<? extends HasMetadata>> objects;
    /** The informers deliver events while the constructor still starts them. */
    private volatile boolean started;

    /** Starts the informers, and closes their factory when it is closed. */
    public InjectedWorkloads(Informers informers, KubernetesClient client, WorkloadSettings settings,
            DesiredStates desired,
            Overrides overrides,
            HolderHistory holders, PodDeletions deletions, Consumer<WorkloadKey> listener) {
        this.informers = informers;
        this.client = client;
        this.settings = settings;
        this.desired = desired;
        this.overrides = overrides;
        this.holders = holders;
        this.listener = listener;
        this.pods = watch(Pod.class);
        pods.feed(List::of, this::followLease);
        pods.feed(List::of, deletions::observe);
        this.objects = List.of(watchLabelled(Deployment.class), watchLabelled(StatefulSet.class),
                watch(Deployment.class), watch(StatefulSet.class), watch(CronJob.class));
        this.started = true;
    }

    /** Every injected workload. Where a declared one has the same key, that one counts. */
    public Stream<WorkloadKey> keys() {
        return Stream.concat(objects.stream(), Stream.of(pods)).flatMap(informer -> informer.list().stream())
                .flatMap(object -> keysOf(object).stream()).distinct();
    }

    public Optional<InjectedWorkload> get(WorkloadKey key) {
        return Optional.of(cached(key)).filter(found -> found.exists() && !desired.isDeclared(key));
    }

    /** Also an object that has only its label left, after an undo has removed its guard and its guarded pods are gone. */
    public Optional<HasMetadata> object(WorkloadKey key) {
        return cached(key).object();
    }

    /** The workload as the guard sees it, also if it has vanished. */
    public GuardTarget target(WorkloadKey key) {
        return get(key).orElseGet(() -> new InjectedWorkload(key, Optional.empty(), List.of(), Optional.empty()))
                .target(settings.identity().tenant(), overrides.pause(key));
    }

    /** Whether an injected workload with this key has been seen, and not its end. Takes no lock. */
    public boolean isKnown(WorkloadKey key) {
        return statuses.containsKey(key);
    }

    /** Replaces the last status of a workload that is known. */
    public void remember(WorkloadKey key, WorkloadStatus status) {
        statuses.replace(key, status);
    }

    public WorkloadStatus lastStatus(WorkloadKey key) {
        return statuses.getOrDefault(key, WorkloadStatus.UNKNOWN);
    }

    /** Whether an event is about an injected object or one of its pods. */
    public boolean concerns(ObjectReference about) {
        String name = about.getNamespace() + "/" + about.getName();
        return Stream.concat(objects.stream(), Stream.of(pods))
                .flatMap(informer -> Stream.ofNullable(informer.get(name)))
                .anyMatch(object -> HasMetadata.getKind(object.getClass()).equals(about.getKind())
                        && !keysOf(object).isEmpty());
    }

    public boolean isOurs(HasMetadata object) {
        return settings.serves(object);
    }

    public boolean synced() {
        return informers.synced();
    }

    public CompletableFuture<Void> whenSynced() {
        return informers.whenSynced();
    }

    public boolean awaitSync(Duration timeout) throws InterruptedException {
        return informers.awaitSync(timeout);
    }

    @Override
    public void close() {
        informers.close();
    }

    private InjectedWorkload cached(WorkloadKey key) {
        List<HasMetadata> owners = objects.stream()
                .<HasMetadata>flatMap(informer -> informer.byIndex(BY_KEY, key.toString()).stream()).toList();
        return new InjectedWorkload(key,
                owners.stream().filter(object -> !InjectedMarks.isStandby(object)).findFirst(),
                pods.byIndex(BY_KEY, key.toString()),
                owners.stream().filter(InjectedMarks::isStandby).findFirst());
    }

    private <T extends HasMetadata> Informer<T> watch(Class<T> type) {
        return informers.watch(client, type).withLabel(InjectedMarks.INJECTED, "true")
                .limit(object -> keysOf(object).isEmpty(), 0)
                .index(BY_KEY, object -> keysOf(object).stream().map(WorkloadKey::toString).toList())
                .feedAll(this::keysOf, this::changed).start();
    }

    /** The label is on the template, where no selector reaches. So this sees every object of the served namespaces, and keeps the labelled ones. */
    private <T extends HasMetadata> Informer<T> watchLabelled(Class<T> type) {
        Function<T, List<WorkloadKey>> keys = object -> InjectedMarks.hasGuardLabel(object)
                ? keysOf(object)
                : List.of();
        Informers.Source<T> all = informers.watch(client, type);
        return (settings.everyNamespace() ? all : all.inNamespace(settings.namespace()))
                .limit(object -> keys.apply(object).isEmpty(), 0)
                .index(BY_KEY, object -> keys.apply(object).stream().map(WorkloadKey::toString).toList())
                .feedAll(keys, this::changed).start();
    }

    /** Only its pods show which ordinals of a StatefulSet have a Lease. */
    private void followLease(Pod pod) {
        for (WorkloadKey key : keysOf(pod)) {
            GuardedPod.lease(pod).ifPresent(lease -> holders.followLease(key, key.namespace() + "/" + lease));
        }
    }

    private void changed(WorkloadKey key) {
        holders.followLease(key, lease(key));
        statuses.putIfAbsent(key, WorkloadStatus.UNKNOWN);
        if (started && get(key).isEmpty()) {
            statuses.remove(key);
        }
        listener.accept(key);
    }

    /** An object whose template was rolled back to an unguarded one keeps its label, and is told by its name. */
    private List<WorkloadKey> keysOf(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        if (!isOurs(object)) {
            return List.of();
        }
        return InjectedMarks.keyOf(object).or(() -> switch (object) {
            case Deployment _ ->
                Optional.of(new WorkloadKey(WorkloadKind.SERVICE, namespace, object.getMetadata().getName()));
            case StatefulSet _ ->
                Optional.of(new WorkloadKey(WorkloadKind.PERSISTENT, namespace, object.getMetadata().getName()));
            default -> Optional.empty();
        }).stream().toList();
    }

    private static String lease(WorkloadKey key) {
        return key.namespace() + "/" + InjectedMarks.leaseName(key);
    }
}
