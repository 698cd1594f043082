package dev.highlander.workloads.injected.manifest;

import dev.highlander.workloads.guard.pod.PrePull;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Adds, updates and removes an object's {@link PrePull} in a manifest. The object itself is not changed, so none of its pods restarts. */
final class PrePulls {
    private PrePulls() {}

    /**
     * For a guarded object. One that the manifest has already stays, unless the annotation turns it off.
     *
     * @param common the namespace, labels and annotations of what is added for the object
     */
    static void update(Manifest manifest, ManifestObject object, InjectOptions options, ObjectMeta common,
            Consumer<String> warnings) {
        List<ManifestObject> all = manifest.objects();
        Optional<ManifestObject> present = find(object, all);
        if (!new Annotations(object).prePull().orElse(options.prePull() || present.isPresent())) {
            remove(manifest, object, warnings);
            return;
        }
        ManifestObject wanted = new ManifestObject(ManifestObject.JSON.valueToTree(
                PrePull.of(new ObjectMetaBuilder(common).withName(PrePull.name(object.guardName())).build(),
                        object.podSpec(), options.agent().image(),
                        all.stream().filter(other -> other.is("LimitRange") && other.mayShareNamespace(object))
                                .map(PrePulls::limitRange).toList())));
        present.ifPresentOrElse(old -> manifest.replace(old, List.of(wanted)), () -> manifest.append(object, wanted));
    }

    static void remove(Manifest manifest, ManifestObject object, Consumer<String> warnings) {
        find(object, manifest.objects()).ifPresent(old -> {
            manifest.remove(old);
            warnings.accept(old + " is left out; after `kubectl apply` without --prune, delete it yourself");
        });
    }

    private static Optional<ManifestObject> find(ManifestObject object, List<ManifestObject> all) {
        return all.stream().filter(other -> other.is("DaemonSet") && other.namespace().equals(object.namespace())
                && other.name().equals(PrePull.name(object.guardName()))).findFirst();
    }

    private static LimitRange limitRange(ManifestObject object) {
        try {
            LimitRange range = ManifestObject.JSON.convertValue(object.tree(), LimitRange.class);
            Stream.of("min", "maxLimitRequestRatio").flatMap(field -> object.tree().findValues(field).stream())
                    .forEach(amounts -> amounts.forEach(amount -> new Quantity(amount.asText()).getNumericalAmount()));
            return range;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw object.error("spec.limits: " + e.getMessage());
        }
    }
}
