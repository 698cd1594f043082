package dev.highlander.workloads.guard.pod;

import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.internal.rollout.BlockedRollout;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The labels and names on which {@code inject} and the controller agree. */
public final class InjectedMarks {
    /** With the value {@code true} on an injected object, its pods and its agent's rights. */
    public static final String INJECTED = BlockedRollout.INJECTED;
    /** With the value {@code true} on a pod template, has its pods guarded at admission. Those pods also get {@link #INJECTED}. */
    public static final String GUARD = BlockedRollout.GUARD;
    /** With the value {@code true} on a pod that marks a lost node. Injected pods prefer nodes without one. */
    public static final String LOST_NODE = "highlander.plexobject.io/lost-node";
    /** On a pod that is not scheduled while another with the same value exists. The value stands for its workload. */
    public static final String SINGLE_WRITER = "highlander.plexobject.io/single-writer";
    /** The annotation of a marker that names its workload's Lease. */
    public static final String LEASE = "highlander.plexobject.io/lease";

    private static final Map<WorkloadKind, String> KINDS = Map.of(WorkloadKind.SERVICE, "Deployment",
            WorkloadKind.PERSISTENT, "StatefulSet", WorkloadKind.CRON_JOB, "CronJob");

    private InjectedMarks() {}

    /** Whether a Deployment or StatefulSet gets its guard by the label. A template that has a guard already needs no second one. */
    public static boolean hasGuardLabel(HasMetadata object) {
        if (!(object instanceof Deployment || object instanceof StatefulSet)) {
            return false;
        }
        PodTemplateSpec template = PodTemplates.of(object).orElseThrow();
        return template.getMetadata() != null && "true".equals(template.getMetadata().getLabels().get(GUARD))
                && !GuardedPod.isGuarded(template.getSpec());
    }

    /** Whether an object holds the standbys of another, and so is no workload of its own. */
    public static boolean isStandby(HasMetadata object) {
        return new MarkedObject(object).label(StandbyObject.LABEL).equals("true");
    }

    /** The workload that a guarded pod, or an object with a guarded or labelled template, belongs to by the name of its Lease. */
    public static Optional<WorkloadKey> keyOf(HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        if (hasGuardLabel(object)) {
            WorkloadKind kind = object instanceof Deployment ? WorkloadKind.SERVICE : WorkloadKind.PERSISTENT;
            return Optional.of(new WorkloadKey(kind, namespace, object.getMetadata().getName()));
        }
        Optional<PodSpec> pod = PodTemplates.of(object).map(PodTemplateSpec::getSpec);
        Optional<String> lease = pod.flatMap(spec -> OrdinalLeases.lease(spec, 0));
        return lease.flatMap(name -> keyOf(namespace, name));
    }

    public static Optional<WorkloadKey> keyOf(String namespace, String lease) {
        for (WorkloadKind kind : KINDS.keySet()) {
            String prefix = leaseName(new WorkloadKey(kind, namespace, ""));
            if (!lease.startsWith(prefix)) {
                continue;
            }
            String name = lease.substring(prefix.length());
            if (kind == WorkloadKind.PERSISTENT) {
                // A StatefulSet's name has no dot, so what follows one is an ordinal.
                name = name.replaceFirst("\\.[0-9]+$", "");
            }
            return Optional.of(new WorkloadKey(kind, namespace, name));
        }
        return Optional.empty();
    }

    public static String leaseName(WorkloadKey key) {
        return GuardSettings.name(kindOf(key).toLowerCase(Locale.ROOT), key.name());
    }

    /** The kind of the user's object. */
    public static String kindOf(WorkloadKey key) {
        return KINDS.getOrDefault(key.kind(), "");
    }
}
