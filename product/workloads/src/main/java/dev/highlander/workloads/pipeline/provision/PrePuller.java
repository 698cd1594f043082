package dev.highlander.workloads.pipeline.provision;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Guard;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.PrePull;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the {@link PrePull} of a declared workload. A failure is only a warning. One for each term; thread-safe for different workloads.
 *
 * <ol>
 * <li>DaemonSets are not watched, so a controller without rights on them works as long as no workload asks for one.
 * <li>The guard's WorkloadRecord owns the DaemonSet, which goes with it. The record is marked first, so that any leader knows to delete one.
 * <li>It follows the workload's live object, from which a replacement is made. A changed one is deleted and created again.
 * </ol>
 */
public final class PrePuller {
    private static final Duration RECHECK = Duration.ofMinutes(1);
    private static final String ANNOTATION = "guard.highlander.plexobject.io/pre-pull";

    private final LeaderApi leader;
    private final RecordStore records;
    private final List<String> architectures;
    private final TimeSource time;
    private final Map<WorkloadKey, Checked> checked;

    /** What the status is to say, and when to look again. */
    public record Result(Optional<String> warning, Optional<Duration> requeueAfter) {
        private static final Result NONE = new Result(Optional.empty(), Optional.empty());
    }

    /** The last attempt, for the DaemonSet without regard to LimitRanges, or for none. */
    private record Checked(Optional<DaemonSet> wanted, long at, Optional<String> warning) {}

    /** The architectures are those of the guard's image. */
    public PrePuller(LeaderApi leader, RecordStore records, List<String> architectures, TimeSource time) {
        this.leader = leader;
        this.records = records;
        this.architectures = architectures;
        this.time = time;
        this.checked = leader.memory().newMap();
    }

    public Result reconcile(Snapshot snapshot) {
        Rendering rendering = snapshot.rendering().orElse(null);
        WorkloadRecord owner = records.cachedGuardOwner(snapshot.key()).orElse(null);
        if (rendering == null || owner == null) {
            return Result.NONE;
        }
        boolean asked = rendering.spec().template().guard().flatMap(Guard::prePull).orElse(false);
        if (!asked && !isMarked(owner)) {
            checked.remove(snapshot.key());
            return Result.NONE;
        }
        Optional<PodSpec> pod = asked ? guardedPod(snapshot, rendering) : Optional.empty();
        if (asked && pod.isEmpty()) {
            return Result.NONE; // between two pods of a process, or before the first
        }
        Optional<DaemonSet> wanted = pod.map(spec -> daemonSet(rendering, owner, spec, List.of()));
        Checked last = checked.get(snapshot.key());
        if (last == null || !last.wanted.equals(wanted) || time.since(last.at).compareTo(RECHECK) >= 0) {
            try {
                last = new Checked(wanted, time.nanos(), write(rendering, owner, pod));
            } catch (KubernetesClientException e) {
                if (e.getCode() == 409) {
                    return new Result(Optional.empty(), Optional.of(Plan.RESYNC));
                }
                last = new Checked(wanted, time.nanos(), Optional.of(failure(name(rendering), asked, e)));
            }
            checked.put(snapshot.key(), last);
        }
        return new Result(last.warning, Optional.of(RECHECK));
    }

    private Optional<PodSpec> guardedPod(Snapshot snapshot, Rendering rendering) {
        return snapshot.main().flatMap(PodTemplates::of).map(PodTemplateSpec::getSpec).filter(GuardedPod::isGuarded)
                .map(live -> {
                    // A scheduled pod names its node, whether or not its template does.
                    PodSpec pod = new PodSpecBuilder(live).withNodeName(PodTemplates
                            .of(rendering.plain().getFirst().object()).orElseThrow().getSpec().getNodeName()).build();
                    GuardedPod.requireArchitecture(pod, architectures);
                    return pod;
                });
    }

    /** Returns a warning. */
    private Optional<String> write(Rendering rendering, WorkloadRecord owner, Optional<PodSpec> pod) {
        String namespace = owner.getMetadata().getNamespace();
        Optional<DaemonSet> live = leader.reader().get(DaemonSet.class, namespace, name(rendering));
        Optional<DaemonSet> own = live.filter(found -> found.hasOwnerReferenceFor(owner));
        if (pod.isEmpty()) {
            own.ifPresent(leader.api()::delete);
            mark(owner, false);
            return Optional.empty();
        }
        if (live.isPresent() && own.isEmpty()) {
            return Optional.of("images are not pulled in advance: DaemonSet " + name(rendering)
                    + " belongs to something else; delete it");
        }
        mark(owner, true);
        DaemonSet wanted = daemonSet(rendering, owner, pod.get(),
                leader.reader().client().limitRanges().inNamespace(namespace).list().getItems());
        if (own.filter(found -> fingerprint(found).equals(fingerprint(wanted))).isPresent()) {
            return missingPods(own.orElseThrow());
        }
        own.ifPresent(leader.api()::delete);
        DaemonSet _ = leader.api().create(wanted);
        return Optional.empty();
    }

    private void mark(WorkloadRecord owner, boolean marked) {
        if (isMarked(owner) != marked) {
            leader.api().annotateOwner(owner, ANNOTATION, marked ? "true" : "");
        }
    }

    private static DaemonSet daemonSet(Rendering rendering, WorkloadRecord owner, PodSpec pod,
            List<LimitRange> ranges) {
        DaemonSet set = PrePull.of(
                new ObjectMetaBuilder().withNamespace(owner.getMetadata().getNamespace()).withName(name(rendering))
                        .withOwnerReferences(ObjectName.referenceTo(owner)).build(),
                pod, rendering.guard().map(GuardSettings::image).or(() -> GuardedPod.image(pod)).orElseThrow(), ranges);
        PodTemplates.annotate(set.getMetadata(), Marks.FINGERPRINT, PodTemplates.fingerprint(new PodBuilder()
                .withNewMetadata().endMetadata().withSpec(set.getSpec().getTemplate().getSpec()).build()));
        return set;
    }

    private static Optional<String> missingPods(DaemonSet set) {
        DaemonSetStatus status = requireNonNullElse(set.getStatus(), new DaemonSetStatus());
        return Optional
                .of("images are not pulled in advance on every node: DaemonSet " + set.getMetadata().getName()
                        + " lacks pods, perhaps for a quota; its events say why")
                .filter(_ -> requireNonNullElse(status.getCurrentNumberScheduled(),
                        0) < requireNonNullElse(status.getDesiredNumberScheduled(), 0));
    }

    private static String failure(String name, boolean asked, KubernetesClientException e) {
        return (asked
                ? "images are not pulled in advance: DaemonSet " + name + " cannot be written: "
                : "DaemonSet " + name + " cannot be deleted: ") + ApiErrors.message(e) + switch (e.getCode()) {
                    case 403 -> "; the controller needs the ClusterRole of this version, with get, create and delete"
                            + " on daemonsets and list on limitranges";
                    case 404 -> "; this cluster may not serve DaemonSets";
                    default -> "";
                };
    }

    private static String name(Rendering rendering) {
        WorkloadKey key = rendering.workload().key();
        return PrePull.name(GuardSettings.name(key.kind().type(), key.name()));
    }

    private static boolean isMarked(WorkloadRecord owner) {
        return !new MarkedObject(owner).annotation(ANNOTATION).isEmpty();
    }

    private static String fingerprint(DaemonSet set) {
        return new MarkedObject(set).annotation(Marks.FINGERPRINT);
    }
}
