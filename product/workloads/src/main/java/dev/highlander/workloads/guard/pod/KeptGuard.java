package dev.highlander.workloads.guard.pod;

import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.stream.Stream;

/** Keeps the agent that an earlier controller wrote into an object, because any change of the template would replace its pods. */
public final class KeptGuard {
    private KeptGuard() {}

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
}
