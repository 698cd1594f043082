package dev.highlander.workloads;

import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.history.HolderHistory;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.Renderer;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The controller's local copy of the cluster: the objects made for workloads, and the custom resources, each kind kept by one informer. */
final class WorkloadView implements AutoCloseable {
    private static final String BY_APP = "app";
    private static final String BY_SUBJECT = "subject";
    /** Reasons of events that say why a pod is missing or does not start, which no status shows. */
    private static final Set<String> START_FAILURES = Set.of("FailedCreate", "FailedMount", "FailedAttachVolume",
            "FailedCreatePodSandBox");

    private final WorkloadSettings settings;
    private final Informers informers = new Informers();
    private final Informer<Pod> pods;
    /** What carries workloads out beside pods. */
    private final Map<Class<? extends HasMetadata>, Informer<? extends HasMetadata>> objects = new LinkedHashMap<>();
    private final Map<WorkloadKind, Informer<? extends WorkloadResource>> resources = new EnumMap<>(
            WorkloadKind.class);
    private final Interventions interventions;
    private final Informer<Job> jobs;
    private final Informer<WorkloadRecord> records;
    private final Informer<Event> warnings;
    private final PodExits exits;

    /**
     * Starts the informers; they fill in the background.
     *
     * @param history shown every pod
     * @param changed told the key of everything that changes
     */
    WorkloadView(KubernetesClient client, WorkloadSettings settings, HolderHistory history,
            Consumer<WorkloadKey> changed) {
        this.settings = settings;
        exits = new PodExits(settings.identity().tenant());
        pods = follow(informers.watch(client, Pod.class).handler(exits).handler(history), changed);
        jobs = follow(informers.watch(client, Job.class)
                .handler(new OnDelete<Job>(job -> exits.forgetJob(job.getMetadata().getUid()))), changed);
        records = follow(informers.watch(client, WorkloadRecord.class)
                .handler(new OnDelete<WorkloadRecord>(record -> ownWorkload(record).forEach(exits::forget))), changed);
        for (Class<? extends HasMetadata> type : List.of(Deployment.class, StatefulSet.class, CronJob.class,
                Service.class)) {
            objects.put(type, follow(informers.watch(client, type), changed));
        }
        for (WorkloadKind kind : WorkloadKind.values()) {
            resources.put(kind, watch(client, CustomResources.type(kind), changed));
        }
        interventions = new Interventions(informers, client, settings, changed);
        warnings = informers.watch(client, Event.class).withField("type", "Warning")
                .index(BY_SUBJECT,
                        event -> isStartFailure(event)
                                ? List.of(String.valueOf(event.getInvolvedObject().getUid()))
                                : List.of())
                .feedAll(event -> isStartFailure(event)
                        ? cached(event.getInvolvedObject()).flatMap(object -> ownWorkload(object).stream()).toList()
                        : List.of(), changed)
                .start();
    }

    private static boolean isStartFailure(Event event) {
        return START_FAILURES.contains(String.valueOf(event.getReason()));
    }

    /** What happens to another tenant's objects does not concern this one's workloads, even of the same name. */
    private List<WorkloadKey> ownWorkload(HasMetadata object) {
        MarkedObject marked = new MarkedObject(object);
        return marked.isOf(settings.identity().tenant()) ? marked.workload().stream().toList() : List.of();
    }

    private <T extends HasMetadata> Informer<T> follow(Informers.Source<T> source, Consumer<WorkloadKey> changed) {
        return source.withLabel(Marks.MANAGED_BY, Marks.MANAGER)
                .index(BY_APP, object -> List.of(new MarkedObject(object).label(Marks.APP)))
                .feedAll(this::ownWorkload, changed)
                .start();
    }

    private <R extends WorkloadResource> Informer<R> watch(KubernetesClient client, Class<R> type,
            Consumer<WorkloadKey> changed) {
        return informers.watch(client, type).feed(WorkloadResource::key, changed).start();
    }

    /** Waits for the first lists; false if they did not come within the bound. */
    boolean awaitSync(Duration bound) throws InterruptedException {
        return informers.awaitSync(bound);
    }

    boolean synced() {
        return informers.synced();
    }

    /** What operators have told of workloads of the config file. */
    Interventions interventions() {
        return interventions;
    }

    /** The pod that has the name of a process's. */
    Optional<Pod> pod(WorkloadKey process) {
        return Optional.ofNullable(pods.get(process.namespace() + "/" + Renderer.podName(process.name())));
    }

    /** The pods that the cluster has made for a workload. */
    List<Pod> podsOf(WorkloadKey workload) {
        return ofApp(pods, workload).filter(pod -> ownWorkload(pod).contains(workload)).toList();
    }

    List<Job> jobsOf(WorkloadKey workload) {
        return ofApp(jobs, workload).filter(job -> ownWorkload(job).contains(workload)).toList();
    }

    Optional<WorkloadRecord> record(String namespace, String name) {
        return Optional.ofNullable(records.get(namespace + "/" + name));
    }

    /** The workloads of this tenant that have a record. */
    Stream<WorkloadKey> recorded() {
        return records.list().stream().flatMap(record -> ownWorkload(record).stream());
    }

    PodExits exits() {
        return exits;
    }

    /** The latest event that says why an object has no pod, or why a pod does not start. */
    Optional<Fault> startFailure(HasMetadata object) {
        return warnings.byIndex(BY_SUBJECT, String.valueOf(object.getMetadata().getUid())).stream()
                .max(Comparator.comparing(event -> Timestamps.orEpoch(event.getLastTimestamp())))
                .map(event -> new Fault(event.getReason(),
                        object.getKind() + " " + object.getMetadata().getName() + ": " + event.getMessage()));
    }

    /** The object of that type and name, if it carries our label. */
    Optional<HasMetadata> object(HasMetadata like) {
        return Optional.ofNullable(Objects.requireNonNull(objects.get(like.getClass()), like.getKind())
                .get(like.getMetadata().getNamespace() + "/" + like.getMetadata().getName()));
    }

    /** Whether the view has come as far as an object that the API server has answered. */
    boolean hasSeen(HasMetadata answer) {
        Informer<? extends HasMetadata> informer = switch (answer) {
            case Pod _ -> pods;
            case WorkloadRecord _ -> records;
            default -> objects.get(answer.getClass());
        };
        String revision = informer == null ? null : informer.revision();
        try {
            return revision == null
                    || Long.parseLong(revision) >= Long.parseLong(answer.getMetadata().getResourceVersion());
        } catch (NumberFormatException e) {
            return true; // versions that can't be compared: the view's word stands
        }
    }

    /** What there is for a workload beside its pods. */
    Stream<HasMetadata> objectsOf(WorkloadKey workload) {
        return objects.values().stream().flatMap(informer -> ofApp(informer, workload))
                .filter(object -> isOf(object, workload)).map(HasMetadata.class::cast);
    }

    /** What stands for a workload in the cluster: the pod of a process, the object that has the pods made of another. */
    Stream<HasMetadata> mainOf(WorkloadKey workload) {
        return workload.kind() == WorkloadKind.PROCESS
                ? pod(workload).map(HasMetadata.class::cast).stream()
                : objectsOf(workload).filter(object -> !(object instanceof Service));
    }

    /** Whether an object's label says that it is this tenant's. */
    boolean saysOurs(HasMetadata object) {
        return new MarkedObject(object).label(Marks.TENANT).equals(settings.identity().tenant());
    }

    /** The tenant whose label an object carries, as far as it is looked at here. */
    Optional<String> tenantOf(ObjectReference about) {
        return cached(about).map(object -> new MarkedObject(object).label(Marks.TENANT))
                .filter(tenant -> !tenant.isEmpty()).findFirst();
    }

    private Stream<? extends HasMetadata> cached(ObjectReference about) {
        String key = about.getNamespace() + "/" + about.getName();
        return Stream.of(List.of(pods, jobs), objects.values(), resources.values()).flatMap(Collection::stream)
                .flatMap(informer -> Stream.ofNullable(informer.get(key)))
                .filter(object -> object.getKind().equals(about.getKind()));
    }

    /** Whether an object is one in which the tenant's controllers keep their own records. */
    boolean isOwnRecord(ObjectReference about) {
        return settings.namespace().equals(about.getNamespace())
                && String.valueOf(about.getName()).endsWith("-" + KubernetesFence.suffix(settings.identity().tenant()))
                && about.getName().startsWith("highlander-");
    }

    /** Every pod of this tenant. */
    Stream<Pod> pods() {
        return pods.list().stream().filter(pod -> new MarkedObject(pod).isOf(settings.identity().tenant()));
    }

    /** Every workload of this tenant of which there is anything in the cluster, but for what does not say whose it is. */
    Stream<WorkloadKey> present() {
        return Stream.concat(pods.list().stream(),
                objects.values().stream().flatMap(informer -> informer.list().stream())).map(MarkedObject::new)
                .filter(marked -> saysOurs(marked.object())).flatMap(object -> object.workload().stream());
    }

    Optional<WorkloadResource> resource(WorkloadKey key) {
        return Optional.ofNullable(informer(key.kind()).get(key.namespace() + "/" + key.name()));
    }

    Stream<WorkloadResource> resources() {
        return Stream.of(WorkloadKind.values()).flatMap(kind -> informer(kind).list().stream());
    }

    /** Whether a custom resource is this tenant's: by its label, or without one by where it is. */
    boolean isOurs(WorkloadResource resource) {
        String tenant = new MarkedObject(resource).label(Marks.TENANT);
        return tenant.isEmpty()
                ? settings.everyNamespace() || settings.namespace().equals(resource.getMetadata().getNamespace())
                : tenant.equals(settings.identity().tenant());
    }

    /** Whether a custom resource says that it is another tenant's. */
    boolean isAnothers(WorkloadResource resource) {
        String tenant = new MarkedObject(resource).label(Marks.TENANT);
        return !tenant.isEmpty() && !tenant.equals(settings.identity().tenant());
    }

    @Override
    public void close() {
        informers.close();
    }

    private static <T extends HasMetadata> Stream<T> ofApp(Informer<T> informer, WorkloadKey workload) {
        return informer.byIndex(BY_APP, workload.name()).stream()
                .filter(object -> object.getMetadata().getNamespace().equals(workload.namespace()));
    }

    private static boolean isOf(HasMetadata object, WorkloadKey workload) {
        return new MarkedObject(object).workload().equals(Optional.of(workload));
    }

    // Filled in the constructor for every kind.
    private Informer<? extends WorkloadResource> informer(WorkloadKind kind) {
        return Objects.requireNonNull(resources.get(kind));
    }

    private record OnDelete<T>(Consumer<T> action) implements ResourceEventHandler<T> {
        @Override
        public void onAdd(T object) {}

        @Override
        public void onUpdate(T before, T after) {}

        @Override
        public void onDelete(T object, boolean finalStateUnknown) {
            action.accept(object);
        }
    }
}
