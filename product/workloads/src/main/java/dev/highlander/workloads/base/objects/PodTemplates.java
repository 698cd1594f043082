package dev.highlander.workloads.base.objects;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the pod template in the objects that have one, and identifies what it runs. */
public final class PodTemplates {
    private PodTemplates() {}

    /** The pod that an object is or describes; its parts are shared with the object. */
    public static Optional<PodTemplateSpec> of(HasMetadata object) {
        return switch (object) {
            case Pod pod -> Optional.of(new PodTemplateSpec(pod.getMetadata(), pod.getSpec()));
            case Deployment deployment -> Optional.of(deployment.getSpec().getTemplate());
            case StatefulSet set -> Optional.of(set.getSpec().getTemplate());
            case CronJob cron -> Optional.of(cron.getSpec().getJobTemplate().getSpec().getTemplate());
            default -> Optional.empty();
        };
    }

    /** The main container. */
    public static Container main(PodTemplateSpec pod) {
        String name = annotation(pod, Marks.MAIN_CONTAINER).orElse(Marks.DEFAULT_MAIN_CONTAINER);
        List<Container> containers = pod.getSpec().getContainers();
        return containers.stream().filter(container -> name.equals(container.getName())).findFirst()
                .orElseGet(containers::getFirst);
    }

    /** A digest of the main container's image, command and environment; empty for an object without pods. */
    public static String program(HasMetadata object) {
        return of(object).map(pod -> annotation(pod, Marks.PROGRAM).orElseGet(() -> {
            Container main = main(pod);
            return Fingerprint.of(Map.of("image", String.valueOf(main.getImage()), "command", main.getCommand(), "args",
                    main.getArgs(), "env", main.getEnv()));
        })).orElse("");
    }

    /** A digest of the whole pod template; empty for an object without pods. */
    public static String fingerprint(HasMetadata object) {
        return of(object).map(Fingerprint::of).orElse("");
    }

    /** Whether {@code Safeguards} were applied to an object's pods. */
    public static boolean hasSafeguards(HasMetadata object) {
        return of(object).flatMap(pod -> annotation(pod, Marks.PROGRAM)).isPresent();
    }

    /** Adds an annotation to metadata that the caller owns. */
    public static void annotate(ObjectMeta metadata, String name, String value) {
        Map<String, String> annotations = new TreeMap<>(
                requireNonNullElse(metadata.getAnnotations(), Map.<String, String>of()));
        annotations.put(name, value);
        metadata.setAnnotations(annotations);
    }

    private static Optional<String> annotation(PodTemplateSpec pod, String name) {
        return Optional.ofNullable(pod.getMetadata()).map(ObjectMeta::getAnnotations).map(all -> all.get(name));
    }
}
