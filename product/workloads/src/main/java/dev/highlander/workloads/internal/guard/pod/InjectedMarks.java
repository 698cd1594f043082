package dev.highlander.workloads.internal.guard.pod;

import dev.highlander.guard.internal.rollout.BlockedRollout;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;

/** The labels on which {@code inject} and the controller agree. */
public final class InjectedMarks {
    /** With the value {@code true} on an injected object, its pods and its agent's rights. */
    public static final String INJECTED = BlockedRollout.INJECTED;
    /** With the value {@code true} on a pod template, has its pods guarded at admission. Those pods also get {@link #INJECTED}. */
    public static final String GUARD = BlockedRollout.GUARD;
    /** With the value {@code true} on a pod that marks a lost node. Injected pods prefer nodes without one. */
    public static final String LOST_NODE = "highlander.plexobject.io/lost-node";
    /** The annotation of a marker that names its workload's Lease. */
    public static final String LEASE = "highlander.plexobject.io/lease";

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
}
