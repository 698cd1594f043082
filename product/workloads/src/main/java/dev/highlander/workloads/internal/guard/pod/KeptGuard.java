package dev.highlander.workloads.internal.guard.pod;

import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStrategy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps the guard that an earlier controller wrote into an object, because any change of the template would replace its pods. A guard of version 0.2.0 or
 * 0.3.0 stays as a whole; of a later one only the agent's image and SELinux options do. Other fields are still restored when somebody edits them.
 */
public final class KeptGuard {
    /** Annotation of a process's pods that were created while it kept the standbys of version 0.2.0 or 0.3.0. */
    public static final String KEPT_STANDBYS = "highlander.plexobject.io/kept-standbys";
    /** The only annotation that those versions added to a rendered template. */
    private static final String SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";

    private KeptGuard() {}

    /** Whether a Deployment or StatefulSet has a guard of 0.2.0 or 0.3.0, was rendered with this template digest, and has pods to lose. */
    public static boolean canStay(HasMetadata present, String template) {
        return hasTemplate(present, template) && hasOldGuard(present) && !isScaledToZero(present);
    }

    /** Whether a pod shows that its process has had this fingerprint since 0.2.0 or 0.3.0. */
    public static boolean keepsStandbys(Pod pod, String fingerprint) {
        MarkedObject marked = new MarkedObject(pod);
        return marked.annotation(Marks.FINGERPRINT).equals(fingerprint)
                && (hasOldGuard(pod) || !marked.annotation(KEPT_STANDBYS).isEmpty());
    }

    /** Gives {@code wanted} the agent's image, the unpinned containers and, as 0.4.0 set none, SELinux options of {@code present}, if both have the current guard and the same template. */
    public static void keepImage(HasMetadata present, HasMetadata wanted) {
        if (hasTemplate(present, new MarkedObject(wanted).annotation(Marks.TEMPLATE)) && !hasOldGuard(present)) {
            PodSpec oldPod = PodTemplates.of(present).orElseThrow().getSpec();
            PodSpec pod = PodTemplates.of(wanted).orElseThrow().getSpec();
            GuardedPod.image(oldPod).ifPresent(image -> GuardedPod.setImage(pod, image));
            ImagePins.keepPartial(oldPod, pod);
            if (ownSecurityContexts(oldPod).anyMatch(context -> context.getSeLinuxOptions() == null)) {
                ownSecurityContexts(pod).forEach(context -> context.setSeLinuxOptions(null));
            }
        }
    }

    /** Changes {@code wanted}, which is not guarded yet, in place to have the guard of an object for which {@link #canStay} holds. */
    public static void keep(HasMetadata present, HasMetadata wanted) {
        PodTemplateSpec oldTemplate = PodTemplates.of(present).orElseThrow();
        PodTemplateSpec template = PodTemplates.of(wanted).orElseThrow();
        PodSpec oldPod = oldTemplate.getSpec();
        PodSpec pod = template.getSpec();
        pod.setInitContainers(
                merge(oldPod.getInitContainers(), pod.getInitContainers(), Container::getName, "highlander-"));
        pod.setVolumes(merge(oldPod.getVolumes(), pod.getVolumes(), Volume::getName, "highlander-"));
        // The guard has added a scheduling gate, turned a node's name into an affinity, and kept standbys apart.
        pod.setSchedulingGates(oldPod.getSchedulingGates());
        pod.setNodeName(oldPod.getNodeName());
        pod.setAffinity(oldPod.getAffinity());
        if (oldTemplate.getMetadata() != null) {
            Optional.ofNullable(oldTemplate.getMetadata().getAnnotations().get(SAFE_TO_EVICT))
                    .ifPresent(volumes -> PodTemplates.annotate(template.getMetadata(), SAFE_TO_EVICT, volumes));
        }
        if (present instanceof Deployment old && wanted instanceof Deployment next
                && (hasSurge(old) || hasSurge(next))) {
            // Only a pod that was rendered for a surge asks the old one for the lease.
            next.getSpec().setStrategy(old.getSpec().getStrategy());
            next.getSpec().setMinReadySeconds(old.getSpec().getMinReadySeconds());
        }

        Container oldMain = PodTemplates.main(oldTemplate);
        Container main = PodTemplates.main(template);
        main.setCommand(oldMain.getCommand());
        main.setStartupProbe(oldMain.getStartupProbe());
        main.setLivenessProbe(oldMain.getLivenessProbe());
        main.setReadinessProbe(oldMain.getReadinessProbe());
        main.setLifecycle(oldMain.getLifecycle());
        main.setEnv(merge(oldMain.getEnv(), main.getEnv(), EnvVar::getName, "HIGHLANDER_"));
        main.setVolumeMounts(
                merge(oldMain.getVolumeMounts(), main.getVolumeMounts(), VolumeMount::getMountPath, "/.highlander/"));
    }

    private static Stream<SecurityContext> ownSecurityContexts(PodSpec pod) {
        return pod.getInitContainers().stream()
                .filter(container -> PodContainers.OWN_CONTAINERS.contains(container.getName()))
                .flatMap(container -> Stream.ofNullable(container.getSecurityContext()));
    }

    /** A CronJob's template is for future runs: changing it replaces no pod. */
    static boolean hasTemplate(HasMetadata present, String template) {
        return (present instanceof Deployment || present instanceof StatefulSet)
                && new MarkedObject(present).annotation(Marks.TEMPLATE).equals(template);
    }

    private static boolean hasOldGuard(HasMetadata object) {
        return PodTemplates.of(object).filter(pod -> GateVersion.guardsOnlyMain(pod.getSpec())).isPresent();
    }

    private static boolean hasSurge(Deployment deployment) {
        DeploymentStrategy strategy = deployment.getSpec().getStrategy();
        return strategy != null && strategy.getRollingUpdate() != null
                && new IntOrString(1).equals(strategy.getRollingUpdate().getMaxSurge());
    }

    private static boolean isScaledToZero(HasMetadata object) {
        return switch (object) {
            case Deployment deployment -> Integer.valueOf(0).equals(deployment.getSpec().getReplicas());
            case StatefulSet set -> Integer.valueOf(0).equals(set.getSpec().getReplicas());
            default -> false;
        };
    }

    /** The items of {@code present} whose key has the guard's prefix, and the other items of {@code wanted}, in the order of {@code present}. */
    private static <T> List<T> merge(List<T> present, List<T> wanted, Function<T, String> key, String prefix) {
        Map<String, T> others = new LinkedHashMap<>();
        wanted.stream().filter(item -> !key.apply(item).startsWith(prefix))
                .forEach(item -> others.put(key.apply(item), item));
        List<T> merged = new ArrayList<>();
        for (T item : present) {
            T kept = key.apply(item).startsWith(prefix) ? item : others.remove(key.apply(item));
            if (kept != null) {
                merged.add(kept);
            }
        }
        merged.addAll(others.values());
        return merged;
    }
}
