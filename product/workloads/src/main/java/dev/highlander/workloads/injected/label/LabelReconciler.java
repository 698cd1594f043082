package dev.highlander.workloads.injected.label;

import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.Protection;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import dev.highlander.workloads.injected.discovery.InjectedWorkloads;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leader's work for labelled objects. It has a queue of its own, because it may wait for a registry. One for each term.
 *
 * <ol>
 * <li>It keeps the agent's rights present: after each change, while an agent does not reach its Lease, and once a minute.
 * <li>It keeps the {@link LabelImages} of the stored template, and drops hints that have not come true.
 * <li>It has a missing pod created by a {@link CreationRetry}.
 * <li>It deletes the record and the rights a while after the last guarded pod and the label are gone.
 * </ol>
 */
public final class LabelReconciler implements AutoCloseable {
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration REPAIR = Duration.ofSeconds(10);
    private static final Duration RESYNC = Duration.ofMinutes(1);
    /** A restore may bring the record before its object. */
    private static final Duration KEPT_UNUSED = Duration.ofMinutes(10);
    private static final int WORKERS = 4;

    private final LeaderApi leader;
    private final InjectedWorkloads workloads;
    private final GuardCache guards;
    private final Resolver resolver;
    private final KubernetesApi api;
    private final TimeSource time;
    private final Informers informers = new Informers();
    private final Controller<WorkloadKey> queue;
    private final Informer<WorkloadRecord> stored;
    private final Map<WorkloadKey, State> states = new ConcurrentHashMap<>();

    /** What is remembered of one workload. Only the worker that has its key uses it. */
    private final class State {
        final UnchangedTimer unused = new UnchangedTimer(time);
        final UnchangedTimer warning = new UnchangedTimer(time);
        final UnchangedTimer hints = new UnchangedTimer(time);
        final CreationRetry creation = new CreationRetry(leader, time);
        final Step rights = new Step();
        final Step images = new Step();
        final Step pulls = new Step();
        String reported = "";
    }

    /** Returns false to be repeated soon. */
    private interface Work {
        boolean run() throws IOException;
    }

    /** Work that is repeated when its inputs change, and at an interval. Its failure is an event, and holds up no other step. */
    private final class Step {
        private Object inputs = "";
        private long ranAt;
        private Duration retry = RESYNC;
        private boolean failed;

        /** Returns when it is due again. */
        Duration run(Object current, Duration interval, EventSubject subject, String failure, Work work) {
            if (!current.equals(inputs) || time.since(ranAt).compareTo(shorter(interval, retry)) >= 0) {
                String problem = "";
                try {
                    retry = work.run() ? RESYNC : SOON;
                } catch (ManifestException e) {
                    retry = failed ? RESYNC : SOON;
                    problem = e.getMessage();
                } catch (IOException | KubernetesClientException e) {
                    boolean conflict = e instanceof KubernetesClientException error && ApiErrors.isConflict(error);
                    retry = conflict || !failed ? SOON : REPAIR;
                    problem = conflict ? "" : failure + ": " + e.getMessage();
                }
                // A namespace loses its accounts before its workloads.
                if (!problem.isEmpty() && !problem.contains("because it is being terminated")) {
                    leader.events().warning(subject, Reason.GuardLimited, problem);
                }
                failed = !problem.isEmpty();
                inputs = current;
                ranAt = time.nanos();
            }
            return shorter(interval, retry).minus(time.since(ranAt));
        }
    }

    public LabelReconciler(LeaderApi leader, Authority authority, InjectedWorkloads workloads, GuardCache guards,
            WorkloadSettings settings, ImageConfig.Source registries,
            TimeSource time) {
        this.leader = leader;
        this.workloads = workloads;
        this.guards = guards;
        this.time = time;
        this.resolver = new Resolver(settings, registries);
        this.api = new ClientApi(leader.reader().client(), ApiReader.LEASE_TIMEOUT);
        this.queue = Controller.named("labels")
                .<WorkloadKey>reconciler(key -> authority.turn(key, () -> reconcile(key)))
                .workers(WORKERS).time(time).build();
        Informers.Source<WorkloadRecord> all = informers.watch(leader.reader().client(), WorkloadRecord.class)
                .withLabel(InjectedMarks.GUARD, "true");
        this.stored = (settings.everyNamespace() ? all : all.inNamespace(settings.namespace()))
                .feedAll(LabelReconciler::keysOf, queue::enqueue)
                .start();
    }

    public Controller<WorkloadKey> queue() {
        return queue;
    }

    @Override
    public void close() {
        informers.close();
        queue.close();
    }

    private Outcome reconcile(WorkloadKey key) {
        if (!workloads.synced()) {
            return Outcome.again(SOON);
        }
        InjectedWorkload workload = workloads.get(key).orElse(null);
        WorkloadRecord record = stored.get(key.namespace() + "/" + InjectedMarks.leaseName(key));
        State state = states.computeIfAbsent(key, _ -> new State());
        Duration unchanged = state.unused.observe(record == null ? "" : record.getMetadata().getResourceVersion(),
                workload == null);
        if (workload != null && workload.object().filter(InjectedMarks::hasGuardLabel).isPresent()) {
            return follow(workload, record, state);
        }
        if (workload == null && record != null) {
            Optional<? extends HasMetadata> object = readObject(key);
            if (object.filter(InjectedMarks::hasGuardLabel).isPresent()) {
                return Outcome.again(KEPT_UNUSED);
            }
            if (unchanged.compareTo(KEPT_UNUSED) < 0) {
                update(record, known -> object.isPresent() ? known.outdated().keepingTags() : known.outdated());
                return Outcome.again(KEPT_UNUSED.minus(unchanged));
            }
            new RightsOwner(leader, key.namespace(), record.getMetadata().getName()).delete();
            leader.api().delete(record);
        }
        states.remove(key);
        return Outcome.done();
    }

    /** The cache shows neither another tenant's object, nor one that has only just been labelled. */
    private Optional<? extends HasMetadata> readObject(WorkloadKey key) {
        return leader.reader()
                .get(new ObjectName(key.kind() == WorkloadKind.SERVICE ? Deployment.class : StatefulSet.class,
                        key.namespace(), key.name()));
    }

    private Outcome follow(InjectedWorkload workload, @Nullable WorkloadRecord record, State state) {
        HasMetadata object = workload.object().orElseThrow();
        if (object.isMarkedForDeletion()) {
            return Outcome.done();
        }
        EventSubject subject = new EventSubject(workload.key(), Optional.empty(), Optional.of(object));
        ManifestObject owner = new ManifestObject(ManifestObject.JSON.valueToTree(object));
        Resolutions known = record == null ? Resolutions.NONE : LabelRecords.resolutionsIn(record);
        Map<String, String> annotations = owner.texts("/metadata/annotations");
        annotations.remove(CreationRetry.ANNOTATION);
        // Without the hints, which any caller of the webhook can change.
        List<Object> inputs = List.of(owner.text("/metadata/uid"), owner.text("/metadata/generation"), annotations,
                known.withHints(List.of()));
        GuardReport guard = guards.of(workload.key());
        boolean cutOff = guard.vacant() || guard.status().protection().equals(Protection.State.OnWitnesses.name());
        LabelImages images = new LabelImages(leader, resolver, new LabelRecords(api, owner), owner, subject);

        Duration next = state.rights.run(inputs, cutOff ? REPAIR : RESYNC, subject,
                "its agent's rights cannot be provided",
                () -> provideRights(owner, workload.pods(), record));
        next = shorter(next, state.images.run(inputs, RESYNC, subject, "its entry points cannot be stored",
                () -> images.store(workload.pods())));
        GuardTarget target = workloads.target(workload.key());
        Optional<Pod> stuck = target.pods().stream().filter(pod -> !ImagePins.unpullable(pod).isEmpty()
                && target.blockingOrdinal(pod, _ -> false).isEmpty()).findFirst();
        if (stuck.isPresent() && guard.under(target.pause()).pause().isEmpty()) {
            next = shorter(next, state.pulls.run(stuck.get().getMetadata().getUid(), RESYNC, subject,
                    "its pod cannot pull an image, and no newer one was found", () -> {
                        images.replaceIfPruned(stuck.get());
                        return true;
                    }));
        }
        if (state.hints.observe(known.hints()).compareTo(RESYNC) >= 0 && record != null) {
            update(record, now -> now.hints().equals(known.hints()) ? now.withHints(List.of()) : now);
        }
        warn(workload, subject, state);
        next = shorter(next, state.creation.run(workload, inputs).orElse(REPAIR));
        return Outcome.again(next.isPositive() ? shorter(next, REPAIR) : SOON);
    }

    private void warn(InjectedWorkload workload, EventSubject subject, State state) {
        // The caches of objects and of pods disagree for a moment after each change.
        String warning = workload.labelWarning().orElse("");
        if (state.warning.observe(warning).compareTo(REPAIR) >= 0 && !warning.equals(state.reported)) {
            state.reported = warning;
            if (!warning.isEmpty()) {
                leader.events().warning(subject, Reason.GuardLimited, warning);
            }
        }
    }

    private boolean provideRights(ManifestObject owner, List<Pod> pods, @Nullable WorkloadRecord record) {
        OwnerRules.checkLabel(owner);
        LabelRights rights = LabelRights.of(owner, pods, resolver.settings().guardImage());
        RightsOwner lease = new RightsOwner(leader, owner.namespace(), owner.guardName());
        Optional<String> rejection = rights.write(leader.api(),
                Stream.concat(Stream.of(lease.getOrCreate()), Stream.ofNullable(record)).map(ObjectName::referenceTo)
                        .toList());
        if (record != null) {
            lease.takeOverFrom(record);
        }
        if (rejection.isPresent()) {
            throw owner.error("if its agent's rights are missing, they cannot be created: " + rejection.get());
        }
        return true;
    }

    /** A change that is lost to another writer is made again after that writer's event. */
    private void update(WorkloadRecord record, UnaryOperator<Resolutions> change) {
        Resolutions known = LabelRecords.resolutionsIn(record);
        try {
            if (!change.apply(known).equals(known)) {
                boolean _ = new LabelRecords(api, record.getMetadata().getNamespace(), record.getMetadata().getName())
                        .update(known, change);
            }
        } catch (IOException e) {
            throw new KubernetesClientException("cannot update " + ObjectName.of(record) + ": " + e.getMessage(), e);
        }
    }

    /** Unlike a Lease's name, that of a record has no ordinal, even if it ends with a dot and a number. */
    private static List<WorkloadKey> keysOf(WorkloadRecord record) {
        String name = record.getMetadata().getName();
        return InjectedMarks.keyOf(record.getMetadata().getNamespace(), name).stream()
                .map(key -> new WorkloadKey(key.kind(), key.namespace(), name.split("\\.", 3)[2])).toList();
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
