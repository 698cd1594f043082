package dev.highlander.workloads.internal.guard.rollout;

import dev.highlander.guard.internal.StandbyScaler;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.discovery.InjectedWorkload;
import dev.highlander.workloads.internal.guard.pod.InjectedMarks;
import dev.highlander.workloads.internal.pipeline.apply.ApiReader;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A Deployment or StatefulSet that has, or had, an injected guard. */
record Subject(HasMetadata object) {
    /** What its present template is. */
    enum Template {
        /** Its pods get no agent. */
        UNGUARDED,
        /** Of version 0.2.0: its pods have no label, and do not exclude unguarded ones. */
        UNLABELLED,
        /** Of version 0.3.0 with standbys: its agent raises {@code replicas}, which a rollback leaves raised. */
        SELF_SCALING,
        /** Any other guarded one. Its rollback is safe by itself, unless the user has turned the anti-affinity off. */
        SAFE
    }

    Template template() {
        PodTemplateSpec pod = pod();
        if (!GuardedPod.isGuarded(pod.getSpec())) {
            return InjectedMarks.hasGuardLabel(object) ? Template.SAFE : Template.UNGUARDED;
        }
        if (!isGuardedPod(new Pod("v1", "Pod", object.getMetadata(), pod.getSpec(), null))) {
            return Template.SAFE;
        }
        if (!pod.getMetadata().getLabels().containsKey(InjectedMarks.INJECTED)) {
            return Template.UNLABELLED;
        }
        return pod.getMetadata().getAnnotations().containsKey(StandbyScaler.REPLICAS)
                && excludesUnguarded(pod.getSpec()) ? Template.SELF_SCALING : Template.SAFE;
    }

    PodTemplateSpec pod() {
        return PodTemplates.of(object).orElseThrow();
    }

    LabelSelector selector() {
        return object instanceof Deployment deployment
                ? deployment.getSpec().getSelector()
                : ((StatefulSet) object).getSpec().getSelector();
    }

    int replicas() {
        return InjectedWorkload.replicas(Optional.of(object));
    }

    /** Reads the Deployment of its standbys. Empty if that is scaled to 0. */
    Optional<Deployment> standbys(ApiReader reader) {
        ObjectName name = ObjectName.of(object);
        return reader.get(Deployment.class, name.namespace(), name.name() + StandbyObject.SUFFIX)
                .filter(standbys -> InjectedMarks.isStandby(standbys) && standbys.getSpec().getReplicas() > 0);
    }

    /** Whether Kubernetes has acted on its present spec. */
    boolean isObserved() {
        Optional<Long> observed = object instanceof Deployment deployment
                ? Optional.ofNullable(deployment.getStatus()).map(status -> status.getObservedGeneration())
                : Optional.ofNullable(((StatefulSet) object).getStatus()).map(status -> status.getObservedGeneration());
        return observed.equals(Optional.of(object.getMetadata().getGeneration()));
    }

    /** The label by which Kubernetes tells the pods of one template from those of another. */
    String revisionLabel() {
        return object instanceof Deployment ? "pod-template-hash" : "controller-revision-hash";
    }

    boolean owns(Pod pod) {
        String name = object.getMetadata().getName();
        String owner = object instanceof Deployment
                ? name + "-" + pod.getMetadata().getLabels().get(revisionLabel())
                : name;
        return pod.getMetadata().getOwnerReferences().stream().anyMatch(reference -> reference.getName().equals(owner));
    }

    /** Whether a pod asks for this object's Lease. */
    boolean isGuardedPod(Pod pod) {
        return GuardedPod.lease(pod).equals(Optional.of(lease(object.getClass(), object.getMetadata().getName())));
    }

    static String lease(Class<? extends HasMetadata> type, String name) {
        return GuardSettings.name(HasMetadata.getKind(type).toLowerCase(Locale.ROOT), name);
    }

    /** Whether a pod has the anti-affinity that {@code inject} writes since version 0.3.0. */
    static boolean excludesUnguarded(PodSpec pod) {
        return Stream.ofNullable(pod.getAffinity()).flatMap(all -> Stream.ofNullable(all.getPodAntiAffinity()))
                .flatMap(rules -> rules.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
                .flatMap(term -> Stream.ofNullable(term.getLabelSelector()))
                .flatMap(selector -> selector.getMatchExpressions().stream())
                .anyMatch(requirement -> requirement.getKey().equals(InjectedMarks.INJECTED));
    }
}
