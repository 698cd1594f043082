package dev.highlander.workloads.internal.injected;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.WorkloadInspection;
import dev.highlander.workloads.WorkloadReport;
import dev.highlander.workloads.guard.LeaseWatch;
import dev.highlander.workloads.guard.internal.InjectedMarks;
import dev.highlander.workloads.internal.ControllerContext;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A controller's cache of injected workloads. As with custom resources, those with its tenant's label are its own, and those without a label in the
 * namespaces that it serves. Thread-safe.
 */
public final class InjectedWorkloads implements AutoCloseable {
    private static final String BY_KEY = "workload";

    private final ControllerContext context;
    /** Apart from the controller's own, whose workloads do not wait for these. */
    private final Informers informers = new Informers();
    private final List<Consumer<WorkloadKey>> listeners = new CopyOnWriteArrayList<>();
    private final Map<WorkloadKey, WorkloadStatus> statuses = new ConcurrentHashMap<>();
    private final Informer<Pod> pods;
    private final List<Informer<? extends HasMetadata>> objects;
    /** The informers deliver events while the constructor still starts them. */
    private volatile boolean started;

    /** Starts the informers. The context has its client, settings, Lease watch and history. */
    public InjectedWorkloads(ControllerContext context) {
        this.context = context;
        this.pods = watch(Pod.class);
        this.objects = List.of(watch(Deployment.class), watch(StatefulSet.class), watch(CronJob.class));
        this.started = true;
    }

    /** Every injected workload. Where a declared one has the same key, that one counts. */
    public Stream<WorkloadKey> keys() {
        return Stream.concat(objects.stream(), Stream.of(pods)).flatMap(informer -> informer.list().stream())
                .flatMap(object -> keysOf(object).stream()).distinct();
    }

    public Optional<InjectedWorkload> get(WorkloadKey key) {
        Optional<LeaseWatch.Seen> seen = context.leases.latest(lease(key));
        Optional<LeaseRecord> lease = seen.map(LeaseWatch.Seen::record);
        List<HasMetadata> owners = objects.stream()
                .<HasMetadata>flatMap(informer -> informer.byIndex(BY_KEY, key.toString()).stream()).toList();
        InjectedWorkload workload = new InjectedWorkload(key,
                owners.stream().filter(object -> !InjectedWorkload.isStandby(object)).findFirst(),
                pods.byIndex(BY_KEY, key.toString()).stream().filter(pod -> !LostNodeMarkers.isMarker(pod)).toList(),
                lease,
                seen.filter(
                        last -> context.time.since(last.at()).compareTo(InjectedWorkload.durationOf(last.record())) < 0)
                        .isPresent(),
                owners.stream().filter(InjectedWorkload::isStandby).findFirst());
        return Optional.of(workload).filter(found -> found.exists() && !context.desired.isDeclared(key));
    }

    /** Whether an injected workload with this key has been seen, and not its end. Takes no lock. */
    public boolean isKnown(WorkloadKey key) {
        return statuses.containsKey(key);
    }

    /** The pods of an injected workload, or else those of the controller's own with that key. */
    public List<Pod> podsOf(WorkloadKey key) {
        return get(key).map(InjectedWorkload::pods).orElseGet(() -> context.cache.podsOf(key));
    }

    public Optional<WorkloadReport> report(WorkloadKey key) {
        return get(key).map(this::report);
    }

    public Optional<WorkloadInspection> inspect(WorkloadKey key) {
        return get(key).map(workload -> workload.inspection(report(workload), context.holders.of(key)));
    }

    /** Whether an event is about an injected object or one of its pods. */
    public boolean concerns(ObjectReference about) {
        String name = about.getNamespace() + "/" + about.getName();
        return Stream.concat(objects.stream(), Stream.of(pods))
                .flatMap(informer -> Stream.ofNullable(informer.get(name)))
                .anyMatch(object -> HasMetadata.getKind(object.getClass()).equals(about.getKind())
                        && !keysOf(object).isEmpty());
    }

    List<Pod> markers(WorkloadKey key) {
        return pods.byIndex(BY_KEY, key.toString()).stream().filter(LostNodeMarkers::isMarker).toList();
    }

    public boolean awaitSync(Duration timeout) throws InterruptedException {
        return informers.awaitSync(timeout);
    }

    public void subscribe(Consumer<WorkloadKey> listener) {
        listeners.add(listener);
    }

    public void unsubscribe(Consumer<WorkloadKey> listener) {
        listeners.remove(listener);
    }

    @Override
    public void close() {
        informers.close();
    }

    private WorkloadReport report(InjectedWorkload workload) {
        WorkloadReport report = workload.report(statuses.getOrDefault(workload.key(), WorkloadStatus.UNKNOWN),
                context.clock.instant());
        statuses.put(workload.key(), report.status());
        // Only the leader knows how well witnesses protect it.
        GuardStatus guard = context.guards.of(workload.key()).status();
        Map<String, Object> details = new LinkedHashMap<>(report.details());
        if (!guard.protection().isEmpty()) {
            details.put("protection", guard.protection());
            details.put("protectionMessage", guard.protectionMessage());
            details.put("witnesses", guard.witnesses());
        }
        return new WorkloadReport(report.key(), report.origin(), report.status(), details);
    }

    private <T extends HasMetadata> Informer<T> watch(Class<T> type) {
        return informers.watch(context.client, type).withLabel(InjectedMarks.INJECTED, "true")
                .index(BY_KEY, object -> keysOf(object).stream().map(WorkloadKey::toString).toList())
                .feedAll(this::keysOf, this::changed).start();
    }

    private void changed(WorkloadKey key) {
        context.holders.followLease(key, lease(key));
        statuses.putIfAbsent(key, WorkloadStatus.UNKNOWN);
        if (started && get(key).isEmpty()) {
            statuses.remove(key);
        }
        listeners.forEach(listener -> listener.accept(key));
        context.listener.changed();
    }

    /** An object whose template was rolled back to an unguarded one keeps its label, and is told by its name. */
    private List<WorkloadKey> keysOf(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        String tenant = new MarkedObject(object).label(Marks.TENANT);
        boolean ours = tenant.isEmpty()
                ? context.settings.everyNamespace() || context.settings.namespace().equals(namespace)
                : tenant.equals(context.settings.identity().tenant());
        return InjectedWorkload.keyOf(object).or(() -> switch (object) {
            case Deployment _ ->
                Optional.of(new WorkloadKey(WorkloadKind.SERVICE, namespace, object.getMetadata().getName()));
            case StatefulSet _ ->
                Optional.of(new WorkloadKey(WorkloadKind.PERSISTENT, namespace, object.getMetadata().getName()));
            default -> InjectedWorkload.keyOf(namespace, new MarkedObject(object).annotation(LostNodeMarkers.LEASE));
        }).filter(_ -> ours).stream().toList();
    }

    private static String lease(WorkloadKey key) {
        return key.namespace() + "/" + InjectedWorkload.leaseName(key);
    }
}
