package dev.highlander.workloads.pipeline.plan;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.pipeline.render.PodLikeness;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares objects that have no fingerprint, such as those of the Go controller, with the desired ones. */
public final class ObjectComparison {
    private ObjectComparison() {}

    /** Whether the pods that two objects describe would run the same; true for those that describe none. */
    public static boolean samePods(HasMetadata present, HasMetadata wanted) {
        Optional<PodTemplateSpec> there = PodTemplates.of(present);
        Optional<PodTemplateSpec> asked = PodTemplates.of(wanted);
        return there.isEmpty() || asked.isEmpty()
                || (PodLikeness.of(there.get().getSpec()).equals(PodLikeness.of(asked.get().getSpec()))
                        && new MarkedObject(wanted).ownNames().stream()
                                .allMatch(name -> text(there.get(), name).equals(text(asked.get(), name))));
    }

    /**
     * Gives a Service the immutable selector of the main object, which has fewer labels if the Go controller created it.
     */
    public static Rendered withSelectorOf(Rendered wanted, HasMetadata main) {
        Map<String, String> selector = switch (main) {
            case Deployment deployment -> deployment.getSpec().getSelector().getMatchLabels();
            case StatefulSet set -> set.getSpec().getSelector().getMatchLabels();
            default -> Map.of();
        };
        return wanted.object() instanceof Service service && selector != null && !selector.isEmpty()
                && !service.getSpec().getSelector().containsKey(PodLayout.ROLE_LABEL)
                        ? new Rendered(new ServiceBuilder(service).editSpec().withSelector(selector).endSpec().build(),
                                wanted.fingerprint())
                        : wanted;
    }

    private static List<String> text(PodTemplateSpec template, String name) {
        return Stream.of(template.getMetadata().getLabels(), template.getMetadata().getAnnotations())
                .filter(Objects::nonNull).map(texts -> texts.get(name)).filter(Objects::nonNull).toList();
    }

}
