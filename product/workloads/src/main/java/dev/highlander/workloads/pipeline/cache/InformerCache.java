package dev.highlander.workloads.pipeline.cache;

import dev.highlander.host.HostProgram;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.IndexedPods;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.UnstartedPods;
import dev.highlander.workloads.guard.holders.HolderHistory;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The custom resources, the objects created for workloads, and warning events, with one informer for each type. Thread-safe.
 */
public final class InformerCache {
    private static final String BY_APP = "app";
    /** Of each type. They only save requests: a name clash with an object that was dropped shows when ours is created. */
    private static final int MAX_OF_OTHER_TENANTS = 200;

    private final WorkloadSettings settings;

    private final Informer<Pod> pods;
    private final Map<Class<? extends HasMetadata>, Informer<? extends HasMetadata>> objects = new LinkedHashMap<>();
    private final Map<WorkloadKind, Informer<? extends WorkloadResource>> resources = new EnumMap<>(
            WorkloadKind.class);
    private final PendingWrites resourceWrites;
    private final Informer<Job> jobs;
    private final Informer<WorkloadRecord> records;
    private final WarningEvents warnings;
    private final PodExits exits;
    private final KilledPrograms kills;
    private final PodDeletions deletions = new PodDeletions();
    private final CompletableFuture<Void> objectsKnown;

    /**
     * Starts the informers, which fill in the background.
     *
     * @param namedAfterWorkload judges an object that is not cached, once the desired states are wired
     * @param changed called with the key of every workload that a change concerns
     * @param runsChanged called instead for a change of a Job, a CronJob or a record, which concerns no guard
     */
    public InformerCache(Informers informers, WorkloadMemory memory, KubernetesClient client, WorkloadSettings settings,
            HolderHistory history, CompletableFuture<Predicate<ObjectReference>> namedAfterWorkload,
            Consumer<WorkloadKey> changed, Consumer<WorkloadKey> runsChanged) {
        this.settings = settings;
        resourceWrites = new PendingWrites(this, memory);
        CompletableFuture<Void> jobsKnown = new CompletableFuture<>();
        exits = new PodExits(settings.identity().tenant(), pod -> jobsKnown.isDone() && !hasJob(pod));
        kills = new KilledPrograms(settings.identity().tenant(), memory);
        Informers.Source<Pod> podSource = informers.watch(client, Pod.class)
                .handler(kills)
                .handler(deletions.before(exits))
                .handler(deletions.before(history));
        pods = follow(podSource, changed);
        OnDelete<Job> onJobDeleted = new OnDelete<>(job -> exits.forgetJob(job.getMetadata().getUid()));
        jobs = follow(informers.watch(client, Job.class).handler(onJobDeleted), runsChanged);
        OnDelete<WorkloadRecord> onRecordDeleted = new OnDelete<>(record -> ownWorkload(record).forEach(exits::forget));
        records = follow(informers.watch(client, WorkloadRecord.class).handler(onRecordDeleted), runsChanged);
        CompletableFuture<Void> recordsKnown = informers.whenSynced();
        var _ = recordsKnown.thenRun(() -> jobsKnown.complete(null));
        for (Class<? extends HasMetadata> type : List.of(Deployment.class, StatefulSet.class, CronJob.class,
                Service.class)) {
            objects.put(type, follow(informers.watch(client, type), type == CronJob.class ? runsChanged : changed));
        }
        for (WorkloadKind kind : WorkloadKind.values()) {
            Informer<? extends WorkloadResource> informer = informers.watch(client, CustomResources.type(kind))
                    .limitAfter(recordsKnown)
                    // Those that nobody serves get a warning, so others must not displace them.
                    .limit(resource -> isForeign(resource) && resource.getStatus() == null, MAX_OF_OTHER_TENANTS)
                    .limit(this::isForeign, MAX_OF_OTHER_TENANTS)
                    .feed(WorkloadResource::key, changed)
                    .start();
            resources.put(kind, informer);
        }

        objectsKnown = informers.whenSynced();
        CompletableFuture<Predicate<ObjectReference>> concernsTenant = objectsKnown.thenCombine(namedAfterWorkload,
                (_, named) -> about -> concerns(about, named));
        warnings = new WarningEvents(informers.watch(client, Event.class), concernsTenant, this::findOwnWorkloads,
                changed);
    }

    /** Completes when all but the events have been listed. */
    public CompletableFuture<Void> whenObjectsKnown() {
        return objectsKnown.copy();
    }

    /** One that this tenant has served keeps its record only while it is known to exist. */
    private boolean isForeign(WorkloadResource resource) {
        return !isOurs(resource) && findOwn(records, resource.key()).isEmpty();
    }

    /** Empty for another tenant's object, even of the same name. */
    private List<WorkloadKey> ownWorkload(HasMetadata object) {
        MarkedObject marked = new MarkedObject(object);
        if (!marked.isOf(settings.identity().tenant())) {
            return List.of();
        }
        return marked.workload().stream().toList();
    }

    private <T extends HasMetadata> Informer<T> follow(Informers.Source<T> source, Consumer<WorkloadKey> changed) {
        return source.withLabel(Marks.MANAGED_BY, Marks.MANAGER)
                .limit(object -> !new MarkedObject(object).isOf(settings.identity().tenant()), MAX_OF_OTHER_TENANTS)
                .index(BY_APP, object -> List.of(appKeyOf(object)))
                .feedAll(this::ownWorkload, changed)
                .start();
    }

    private static String appKeyOf(HasMetadata object) {
        return object.getMetadata().getNamespace() + "/" + new MarkedObject(object).label(Marks.APP);
    }

    /** The pod with the first pod name of a process, whichever tenant's it is. */
    public Optional<Pod> pod(WorkloadKey process) {
        Pod pod = pods.get(process.namespace() + "/" + Marks.podName(process.name()));
        return pod == null ? Optional.empty() : Optional.of(explain(pod));
    }

    public List<Pod> podsOf(WorkloadKey workload) {
        return findOwn(pods, workload).stream().map(this::explain).toList();
    }

    /** The Jobs of a cron job, {@link #withAttempts with their attempts}. */
    public List<Job> jobsOf(WorkloadKey workload) {
        List<Job> own = jobsWithoutAttempts(workload);
        return own.isEmpty() ? own : withAttempts(own, podsOf(workload));
    }

    /** The same Jobs as they are stored, which saves looking at their pods. */
    public List<Job> jobsWithoutAttempts(WorkloadKey workload) {
        return findOwn(jobs, workload);
    }

    public Optional<WorkloadRecord> record(String namespace, String name) {
        return Optional.ofNullable(records.get(namespace + "/" + name));
    }

    /** Every record of this tenant, and some of others. */
    public Stream<WorkloadRecord> records() {
        return records.list().stream();
    }

    /** The workloads of this tenant that have a record. */
    public Stream<WorkloadKey> recorded() {
        return records.list().stream().flatMap(record -> ownWorkload(record).stream());
    }

    public PodExits exits() {
        return exits;
    }

    public KilledPrograms kills() {
        return kills;
    }

    public PodDeletions deletions() {
        return deletions;
    }

    /** A pod with what its events and its earlier versions tell about its exit. */
    public Pod explain(Pod pod) {
        return warnings.explain(deletions.observe(pod));
    }

    public WarningEvents warnings() {
        return warnings;
    }

    /** The fingerprint of a process's latest pod, if that completed; the pod may be gone. */
    public Optional<String> completedFingerprint(WorkloadKey process) {
        Optional<Pod> latest = exits.completed(process);
        if (latest.isEmpty()) {
            return Optional.empty();
        }
        PodFacts pod = new PodFacts(explain(latest.get()));
        return pod.completed() ? Optional.of(pod.annotation(Marks.FINGERPRINT)) : Optional.empty();
    }

    /** Jobs whose {@link JobAttempts} include those that the watch has shown, and those of their pods among {@code present}. */
    public List<Job> withAttempts(List<Job> some, List<Pod> present) {
        IndexedPods indexed = IndexedPods.of(present);
        return some.stream().map(job -> addAttempts(job, indexed)).toList();
    }

    private Job addAttempts(Job job, IndexedPods present) {
        List<Attempt> attempts = new ArrayList<>(exits.attempts(job, this::explain).toList());
        Set<String> unstarted = new HashSet<>(exits.unstartedPods(job));
        for (Pod pod : present.ownedBy(job).toList()) {
            attempts.addAll(Attempts.includingUnreported(explain(pod), Optional.of(job)));
            if (UnstartedPods.includes(pod)) {
                unstarted.add(pod.getMetadata().getUid());
            }
        }
        return UnstartedPods.with(JobAttempts.with(job, attempts.stream()), unstarted);
    }

    /** The cached instance of a Job that was read from the API server, if it is of the same version. That saves its memory. */
    public Job intern(Job read) {
        return intern(jobs, read);
    }

    /** The same for a pod. */
    public Pod intern(Pod read) {
        return intern(pods, read);
    }

    private static <T extends HasMetadata> T intern(Informer<T> informer, T read) {
        ObjectMeta metadata = read.getMetadata();
        T cached = informer.get(metadata.getNamespace() + "/" + metadata.getName());
        if (cached == null || !metadata.getUid().equals(cached.getMetadata().getUid())) {
            return read;
        }
        return metadata.getResourceVersion().equals(cached.getMetadata().getResourceVersion()) ? cached : read;
    }

    private boolean hasJob(Pod pod) {
        for (OwnerReference owner : pod.getMetadata().getOwnerReferences()) {
            Job job = jobs.get(pod.getMetadata().getNamespace() + "/" + owner.getName());
            if (job != null && pod.hasOwnerReferenceFor(job.getMetadata().getUid())) {
                return true;
            }
        }
        return false;
    }

    /** The highest epoch on the tenant's objects and records. */
    public long highestEpoch() {
        List<HasMetadata> all = new ArrayList<>(pods.list());
        all.addAll(jobs.list());
        all.addAll(records.list());
        for (Informer<? extends HasMetadata> informer : objects.values()) {
            all.addAll(informer.list());
        }
        all.removeIf(object -> !hasOwnTenantLabel(object));
        return all.stream().mapToLong(object -> new MarkedObject(object).epoch()).max().orElse(0);
    }

    /** Every CronJob of this tenant, and some of others. */
    public Stream<CronJob> cronJobs() {
        Informer<? extends HasMetadata> informer = Objects.requireNonNull(objects.get(CronJob.class));
        return informer.list().stream().map(CronJob.class::cast);
    }

    /** A Deployment, StatefulSet, CronJob or Service, if it has the {@code managed-by} label. */
    public Optional<HasMetadata> object(ObjectName name) {
        Informer<? extends HasMetadata> informer = Objects.requireNonNull(objects.get(name.type()));
        return Optional.ofNullable(informer.get(name.namespace() + "/" + name.name()));
    }

    /** The resource version that the cache has reached for objects of this kind; empty if versions are opaque. */
    OptionalLong revisionFor(HasMetadata object) {
        Informer<? extends HasMetadata> informer = switch (object) {
            case Pod _ -> pods;
            case WorkloadRecord _ -> records;
            case WorkloadResource resource -> informer(resource.workloadKind());
            default -> objects.get(object.getClass());
        };
        return PendingWrites.number(informer == null ? null : informer.revision());
    }

    /** A workload's Deployment, StatefulSet, CronJob and Service. */
    public Stream<HasMetadata> objectsOf(WorkloadKey workload) {
        Stream<HasMetadata> sameName = objects.values().stream().flatMap(informer -> ofApp(informer, workload));
        return sameName.filter(object -> isOf(object, workload));
    }

    /** A workload's Pod, Deployment, StatefulSet or CronJob. */
    public Stream<HasMetadata> mainObjectsOf(WorkloadKey workload) {
        if (workload.kind() == WorkloadKind.PROCESS) {
            return Stream.ofNullable(pod(workload).orElse(null));
        }
        return objectsOf(workload).filter(object -> !(object instanceof Service));
    }

    public boolean isHostProgram(WorkloadKey workload) {
        return mainObjectsOf(workload).flatMap(main -> PodTemplates.of(main).stream())
                .anyMatch(template -> HostProgram.isIn(template.getSpec()));
    }

    /** Whether a Job or pod of a workload cannot start before the leader has admitted it or opened its gate. */
    public boolean hasHeldRun(WorkloadKey workload) {
        return ofApp(jobs, workload).anyMatch(job -> Boolean.TRUE.equals(job.getSpec().getSuspend()))
                || ofApp(pods, workload).anyMatch(pod -> !pod.getSpec().getSchedulingGates().isEmpty());
    }

    public boolean hasOwnTenantLabel(HasMetadata object) {
        return new MarkedObject(object).label(Marks.TENANT).equals(settings.identity().tenant());
    }

    /** Whether an object is this tenant's: by its label if it is cached with one, or else by {@code otherwise}. */
    public boolean concerns(ObjectReference about, Predicate<ObjectReference> otherwise) {
        for (HasMetadata object : findCached(about)) {
            String tenant = new MarkedObject(object).label(Marks.TENANT);
            if (!tenant.isEmpty()) {
                return settings.identity().tenant().equals(tenant);
            }
        }
        return otherwise.test(about);
    }

    private List<WorkloadKey> findOwnWorkloads(ObjectReference about) {
        List<WorkloadKey> keys = new ArrayList<>();
        for (HasMetadata object : findCached(about)) {
            keys.addAll(ownWorkload(object));
        }
        return keys;
    }

    private List<HasMetadata> findCached(ObjectReference about) {
        List<Informer<? extends HasMetadata>> informers = new ArrayList<>(List.of(pods, jobs));
        informers.addAll(objects.values());
        informers.addAll(resources.values());
        String key = about.getNamespace() + "/" + about.getName();
        List<HasMetadata> found = new ArrayList<>();
        for (Informer<? extends HasMetadata> informer : informers) {
            HasMetadata object = informer.get(key);
            if (object != null && object.getKind().equals(about.getKind())) {
                found.add(object);
            }
        }
        return found;
    }

    /** Whether an object is one in which the tenant's controllers keep their own records. */
    public boolean isOwnRecord(ObjectReference about) {
        return settings.namespace().equals(about.getNamespace())
                && String.valueOf(about.getName()).endsWith("-" + KubernetesFence.suffix(settings.identity().tenant()))
                && about.getName().startsWith("highlander-");
    }

    /** Every pod of this tenant. */
    public Stream<Pod> pods() {
        return pods.list().stream().filter(pod -> new MarkedObject(pod).isOf(settings.identity().tenant()));
    }

    /** The workloads that have an object with this tenant's label; with duplicates. */
    public Stream<WorkloadKey> present() {
        Stream<Pod> allPods = pods.list().stream();
        Stream<HasMetadata> others = objects.values().stream().flatMap(informer -> informer.list().stream());
        return Stream.concat(allPods, others)
                .filter(this::hasOwnTenantLabel)
                .flatMap(object -> new MarkedObject(object).workload().stream());
    }

    /** The custom resource of a key, whichever tenant's it is, including our latest write to it. */
    public Optional<WorkloadResource> resource(WorkloadKey key) {
        List<WorkloadResource> found = resourceWrites.overlay(key, WorkloadResource.class, () -> {
            WorkloadResource cached = informer(key.kind()).get(key.namespace() + "/" + key.name());
            return cached == null ? List.of() : List.of(cached);
        });
        return found.stream().findFirst();
    }

    public void written(WorkloadResource response) {
        resourceWrites.written(response.key(), response);
    }

    public Stream<WorkloadResource> resources() {
        return Stream.of(WorkloadKind.values()).flatMap(kind -> informer(kind).list().stream());
    }

    /** Whether a custom resource is this tenant's: by its label, or without one by its namespace. */
    public boolean isOurs(WorkloadResource resource) {
        return settings.serves(resource);
    }

    public boolean hasOtherTenantLabel(WorkloadResource resource) {
        String tenant = new MarkedObject(resource).label(Marks.TENANT);
        return !tenant.isEmpty() && !tenant.equals(settings.identity().tenant());
    }

    /** The objects of one type that this tenant has for a workload. */
    private <T extends HasMetadata> List<T> findOwn(Informer<T> informer, WorkloadKey workload) {
        return ofApp(informer, workload).filter(object -> ownWorkload(object).contains(workload)).toList();
    }

    private static <T extends HasMetadata> Stream<T> ofApp(Informer<T> informer, WorkloadKey workload) {
        return informer.byIndex(BY_APP, workload.namespace() + "/" + workload.name()).stream();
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
