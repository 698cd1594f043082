package dev.highlander.workloads.internal.label;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.Authority;
import dev.highlander.workloads.WorkloadSettings;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.guard.GuardRights;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.apply.ApiReader;
import dev.highlander.workloads.internal.apply.LeaderApi;
import dev.highlander.workloads.internal.failover.lease.GuardCache;
import dev.highlander.workloads.internal.inject.LabelInjector;
import dev.highlander.workloads.internal.inject.ManifestException;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.injected.InjectedWorkload;
import dev.highlander.workloads.internal.injected.InjectedWorkloads;
import dev.highlander.workloads.internal.pod.InjectedMarks;
import dev.highlander.workloads.internal.pod.OrdinalLeases;
import dev.highlander.workloads.internal.reason.Reason;
import dev.highlander.workloads.internal.snapshot.EventSubject;
import dev.highlander.workloads.internal.snapshot.UnchangedTimer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The leader's work for labelled objects. It has a queue of its own, because it may wait for a registry. One for each term.
 *
 * <ol>
 * <li>It marks the stored template's {@link Resolution} as applied. If admission has never seen that template, it resolves it first.
 * <li>It provides the agent's rights, and creates them again while a pod has no lease: a tool may have pruned the account that {@code inject} had added.
 * <li>It deletes the record, and the rights with it, a while after the last guarded pod and the label are gone.
 * </ol>
 */
public final class LabelReconciler implements AutoCloseable {
    private static final Duration REPAIR = Duration.ofSeconds(10);
    private static final Duration RESYNC = Duration.ofMinutes(1);
    /** Admission writes a record before its object exists, and a prompt rollback should need no registry. */
    private static final Duration KEPT_UNUSED = Duration.ofMinutes(10);
    private static final int WORKERS = 4;

    private final LeaderApi leader;
    private final InjectedWorkloads workloads;
    private final GuardCache guards;
    private final Resolver resolver;
    private final LabelRecords records;
    private final TimeSource time;
    private final Informers informers = new Informers();
    private final Controller<WorkloadKey> queue;
    private final Informer<WorkloadRecord> stored;
    private final Map<WorkloadKey, State> states = new ConcurrentHashMap<>();

    /** What is remembered of one workload. Only the worker that has its key uses it. */
    private static final class State {
        final UnchangedTimer unused;
        final UnchangedTimer warning;
        String reported = "";
        /** The versions of object and record for which the rights were last provided, or failed to be. */
        String provided = "";
        long providedAt;
        boolean failed;

        State(TimeSource time) {
            unused = new UnchangedTimer(time);
            warning = new UnchangedTimer(time);
        }
    }

    public LabelReconciler(LeaderApi leader, Authority authority, InjectedWorkloads workloads, GuardCache guards,
            WorkloadSettings settings, ImageConfig.Source registries, TimeSource time) {
        this.leader = leader;
        this.workloads = workloads;
        this.guards = guards;
        this.time = time;
        this.resolver = new Resolver(settings, registries);
        this.records = new LabelRecords(new ClientApi(leader.reader().client(), ApiReader.LEASE_TIMEOUT));
        this.queue = Controller.named("labels")
                .<WorkloadKey>reconciler(key -> authority.turn(key, () -> reconcile(key)))
                .workers(WORKERS).time(time).build();
        Informers.Source<WorkloadRecord> all = informers.watch(leader.reader().client(), WorkloadRecord.class)
                .withLabel(InjectedMarks.GUARD, "true");
        this.stored = (settings.everyNamespace() ? all : all.inNamespace(settings.namespace()))
                .feedAll(record -> InjectedWorkload
                        .keyOf(record.getMetadata().getNamespace(), record.getMetadata().getName())
                        .stream().toList(), queue::enqueue)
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
            return Outcome.again(REPAIR);
        }
        InjectedWorkload workload = workloads.get(key).orElse(null);
        WorkloadRecord record = stored.get(key.namespace() + "/" + InjectedWorkload.leaseName(key));
        State state = states.computeIfAbsent(key, _ -> new State(time));
        Duration unchanged = state.unused.observe(workload == null ? versionOf(record) : "in use");
        if (workload != null && workload.object().filter(InjectedMarks::hasGuardLabel).isPresent()) {
            return follow(workload, record, state);
        }
        if (workload == null && record != null) {
            if (unchanged.compareTo(KEPT_UNUSED) < 0) {
                return Outcome.again(KEPT_UNUSED.minus(unchanged));
            }
            leader.api().delete(record);
        }
        states.remove(key);
        return Outcome.done();
    }

    private Outcome follow(InjectedWorkload workload, @Nullable WorkloadRecord record, State state) {
        HasMetadata object = workload.object().orElseThrow();
        if (object.isMarkedForDeletion()) {
            return Outcome.done();
        }
        EventSubject subject = new EventSubject(workload.key(), Optional.empty(), Optional.of(object));
        ObjectMeta metadata = object.getMetadata();
        String version = String.join(" ", metadata.getUid(), String.valueOf(metadata.getGeneration()),
                Integer.toString(metadata.getAnnotations().hashCode()), versionOf(record));
        List<String> holders = List.of(guards.of(workload.key()).status().holder().split(",", -1));
        boolean waits = workload.pods().stream()
                .anyMatch(pod -> Switchover.isAtGate(pod) && !holders.contains(pod.getMetadata().getName()));
        Duration age = time.since(state.providedAt);
        if (!version.equals(state.provided)
                || (state.failed ? age.compareTo(RESYNC) >= 0 : waits && age.compareTo(REPAIR) >= 0)) {
            state.failed = !provide(workload, subject);
            state.provided = version;
            state.providedAt = time.nanos();
        }
        // The caches of objects and of pods disagree for a moment after each change.
        String warning = workload.labelWarning().orElse("");
        if (state.warning.observe(warning).compareTo(REPAIR) >= 0 && !warning.equals(state.reported)) {
            state.reported = warning;
            if (!warning.isEmpty()) {
                leader.events().warning(subject, Reason.GuardLimited, warning);
            }
        }
        return Outcome.again(REPAIR);
    }

    /** Returns false if the object cannot be guarded, and throws if a request has failed. Both are reported as events. */
    private boolean provide(InjectedWorkload workload, EventSubject subject) {
        ManifestObject owner = new ManifestObject(ManifestObject.JSON.valueToTree(workload.object().orElseThrow()));
        try {
            OwnerRules.checkLabel(owner);
            Resolutions known = records.read(owner);
            Resolution resolution = resolver.resolve(owner, known,
                    warning -> leader.events().warning(subject, Reason.ImageUnreadable, warning));
            // Ordinals that are being scaled away renew until they have stopped.
            int ordinals = Math.max(owner.ordinals(), OrdinalLeases.usedBy(workload.pods()));
            new LabelRights(owner.namespace(), new LabelInjector(owner).settings(resolution.agentImage()),
                    OrdinalLeases.withReserve(ordinals), GuardRights.accountOf(owner.podSpec()),
                    records.add(owner, resolution.asApplied())).write(leader.api());
            if (known.of(resolution.template()).isEmpty()) {
                OwnerRules.checkShape(owner); // admission has not seen it
            }
            return true;
        } catch (ManifestException e) {
            leader.events().warning(subject, Reason.GuardLimited, e.getMessage());
            return false;
        } catch (IOException | KubernetesClientException e) {
            String message = "its agent's rights cannot be provided: " + e.getMessage();
            leader.events().warning(subject, Reason.GuardLimited, message);
            throw new KubernetesClientException(message, e);
        }
    }

    private static String versionOf(@Nullable WorkloadRecord record) {
        return record == null ? "" : record.getMetadata().getResourceVersion();
    }
}
