package dev.highlander.workloads.internal.guard.rollout;

import dev.highlander.workloads.internal.guard.pod.HelperPods;
import dev.highlander.workloads.internal.guard.pod.InjectedMarks;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A Deployment of one idle pod that has a required anti-affinity to an object's unguarded pods. The scheduler honours the rules of existing pods, so none
 * of those starts while it stands, also while no controller runs. It is no bare pod, which would block a drain and not come back after one.
 *
 * @param pods its own, terminating ones included
 */
record Barrier(Deployment deployment, List<Pod> pods) {
    /** The annotation of a barrier whose rule has changed, until the pods that the old rule kept waiting are replaced. */
    static final String CHANGED = "highlander.plexobject.io/rule-changed";
    /** All Linux nodes have the same value. */
    private static final String WHOLE_CLUSTER = "kubernetes.io/os";
    /** With the prefix and a digest, the name then fits into a label. */
    private static final int LONGEST_NAME = 30;
    private static final int DIGEST_LENGTH = 8;
    /** The pod ignores SIGTERM, so an evicted one counts for this long, in which its replacement is scheduled. */
    private static final long GRACE_SECONDS = 10;

    static String name(ObjectName subject) {
        String name = subject.name();
        return "highlander-barrier-" + name.substring(0, Math.min(LONGEST_NAME, name.length())).replace('.', '-') + "-"
                + UUID.nameUUIDFromBytes(Subject.lease(subject.type(), name).getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .substring(0, DIGEST_LENGTH);
    }

    /** The barrier of a guarded object. */
    static Deployment of(Subject subject, LabelSelector excluded) {
        HasMetadata object = subject.object();
        String name = name(ObjectName.of(object));
        PodSpec guarded = subject.pod().getSpec();
        PodSpec pod = HelperPods.script(guarded, "barrier", "trap '' TERM; " + HelperPods.IDLE)
                .withTerminationGracePeriodSeconds(GRACE_SECONDS)
                .withServiceAccountName(guarded.getServiceAccountName())
                .withPriorityClassName(guarded.getPriorityClassName()).withNodeSelector(guarded.getNodeSelector())
                .withTolerations(guarded.getTolerations()).withAffinity(affinity(guarded, excluded)).build();
        String tenant = new MarkedObject(object).label(Marks.TENANT);
        return new DeploymentBuilder().withNewMetadata().withNamespace(object.getMetadata().getNamespace())
                .withName(name).addToLabels(InjectedMarks.BARRIER, name)
                .addToLabels(tenant.isEmpty() ? Map.of() : Map.of(Marks.TENANT, tenant))
                .addToAnnotations(InjectedMarks.LEASE, Subject.lease(object.getClass(), object.getMetadata().getName()))
                .withOwnerReferences(ObjectName.referenceTo(object)).endMetadata()
                .withNewSpec().withReplicas(1).withRevisionHistoryLimit(0).withNewSelector()
                .addToMatchLabels(InjectedMarks.BARRIER, name).endSelector()
                .withNewStrategy().withType("RollingUpdate").withNewRollingUpdate().withMaxSurge(new IntOrString(1))
                .withMaxUnavailable(new IntOrString(0)).endRollingUpdate().endStrategy()
                .withTemplate(new PodTemplateSpec(HelperPods.metadata(InjectedMarks.BARRIER, name), pod)).endSpec()
                .build();
    }

    /** Whether it is wanted, and not being lifted. */
    boolean stands() {
        return deployment.getSpec().getReplicas() > 0;
    }

    /** The pods that it keeps from being scheduled. */
    LabelSelector excluded() {
        return rules(deployment.getSpec().getTemplate().getSpec()).getFirst().getLabelSelector();
    }

    /** Whether no pod with an earlier rule is left, and none at all of a barrier that is lifted. */
    boolean isSettled() {
        return new Subject(deployment).isObserved()
                && pods.stream().allMatch(pod -> stands()
                        && rules(pod.getSpec()).stream().anyMatch(rule -> excluded().equals(rule.getLabelSelector())));
    }

    boolean hasChanged() {
        return deployment.getMetadata().getAnnotations().containsKey(CHANGED);
    }

    private static Affinity affinity(PodSpec guarded, LabelSelector excluded) {
        return new AffinityBuilder()
                .withNodeAffinity(
                        Optional.ofNullable(guarded.getAffinity()).map(Affinity::getNodeAffinity).orElse(null))
                .withNewPodAntiAffinity().addNewRequiredDuringSchedulingIgnoredDuringExecution()
                .withTopologyKey(WHOLE_CLUSTER).withLabelSelector(excluded)
                .endRequiredDuringSchedulingIgnoredDuringExecution().endPodAntiAffinity().build();
    }

    private static List<PodAffinityTerm> rules(PodSpec pod) {
        return pod.getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
    }
}
