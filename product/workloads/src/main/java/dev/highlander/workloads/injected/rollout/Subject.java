package dev.highlander.workloads.injected.rollout;

import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Optional;

/** A Deployment or StatefulSet that has, or had, an injected guard. */
record Subject(HasMetadata object) {
    /** Whether the pods of its present template get no agent. */
    boolean isUnguarded() {
        return !GuardedPod.isGuarded(pod().getSpec()) && !InjectedMarks.hasGuardLabel(object);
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
}
