package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.ImagePins;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetList;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops waiting pods that could take over with an older version of an image than the program has run. They would stay idle and count as standbys. A
 * rollout keeps an old standby until a new one is ready, which may take long. Once the holder serves with another image, the old ReplicaSet is
 * scaled to 0.
 */
public record SupersededPods(LeaderApi leader) {
    private static final Logger log = LoggerFactory.getLogger(SupersededPods.class);

    /**
     * The pods whose image is neither the holder's nor that of their workload's template.
     *
     * @param object the workload's Deployment or StatefulSet, freshly read
     */
    public record Outdated(HasMetadata object, Pod holder, List<Pod> pods) {}

    /**
     * Makes no request unless the cached pods show that something may be due.
     *
     * @param name the workload's Deployment or StatefulSet
     */
    public void stop(ObjectName name, List<Pod> pods) {
        find(name, pods).ifPresent(outdated -> stopReplicaSets(outdated.object(), outdated.pods()));
    }

    /** Empty if there is none. Reads the object only if a pod has another image than the holder. */
    public Optional<Outdated> find(ObjectName name, List<Pod> pods) {
        List<Pod> live = selectLive(pods);
        Pod holder = live.stream().filter(SupersededPods::serves).findFirst().orElse(null);
        if (holder == null) {
            return Optional.empty();
        }
        List<Pod> others = selectWithOtherImage(live, holder);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        HasMetadata object = leader.reader().get(name).orElse(null);
        if (object == null) {
            return Optional.empty();
        }
        // The others may also be the new pods, while an old holder serves.
        List<Pod> old = selectWithOtherImage(others, object);
        return old.isEmpty() ? Optional.empty() : Optional.of(new Outdated(object, holder, old));
    }

    /** A webhook may have rewritten the pods' images, so their ReplicaSets' templates are compared with the object's too. */
    public void stopReplicaSets(HasMetadata object, List<Pod> pods) {
        if (pods.isEmpty()) {
            return;
        }
        String namespace = object.getMetadata().getNamespace();
        LabelSelector selector = object instanceof Deployment deployment
                ? deployment.getSpec().getSelector()
                : ((StatefulSet) object).getSpec().getSelector();
        ReplicaSetList sets = leader.reader().client().apps().replicaSets()
                .inNamespace(namespace)
                .withLabelSelector(selector)
                .list();
        for (ReplicaSet set : sets.getItems()) {
            if (set.getSpec().getReplicas() > 0
                    && hasOtherImage(set.getSpec().getTemplate(), template(object))
                    && pods.stream().anyMatch(pod -> pod.hasOwnerReferenceFor(set))) {
                leader.api().stopReplicaSet(namespace, set.getMetadata().getName(),
                        set.getMetadata().getResourceVersion());
                log.info("stopping old pods, because another image has served replicaSet=\"{}\"",
                        ObjectName.of(set));
            }
        }
    }

    /** The pods that have neither ended nor been deleted. */
    public static List<Pod> selectLive(List<Pod> pods) {
        return pods.stream().filter(pod -> !pod.isMarkedForDeletion() && !new PodFacts(pod).ended()).toList();
    }

    /** Whether two templates have different main images, or may run different versions of one tag. */
    public static boolean hasOtherImage(PodTemplateSpec one, PodTemplateSpec other) {
        return !PodTemplates.main(one).getImage().equals(PodTemplates.main(other).getImage())
                || hasMovedTag(one, other);
    }

    /** Whether they may run different versions of one tag. One of them may be unpinned. */
    public static boolean hasMovedTag(PodTemplateSpec one, PodTemplateSpec other) {
        return ImagePins.hasMoved(one.getSpec(), other.getSpec()) || ImagePins.hasMoved(other.getSpec(), one.getSpec());
    }

    private static boolean serves(Pod pod) {
        PodFacts facts = new PodFacts(pod);
        return facts.label(PodLayout.ROLE_LABEL).equals(PodLayout.HOLDER) && facts.ready();
    }

    private static List<Pod> selectWithOtherImage(List<Pod> pods, HasMetadata reference) {
        return pods.stream().filter(pod -> hasOtherImage(template(pod), template(reference))).toList();
    }

    private static PodTemplateSpec template(HasMetadata object) {
        return PodTemplates.of(object).orElseThrow();
    }
}
