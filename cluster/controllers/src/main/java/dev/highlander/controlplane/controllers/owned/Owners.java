package dev.highlander.controlplane.controllers.owned;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Who controls what. An object has many owners at the most, but one that controls it. */
public final class Owners {
    private Owners() {}

    /** The reference that makes {@code owner} the one that controls an object. */
    public static OwnerReference controlling(HasMetadata owner) {
        return new OwnerReferenceBuilder().withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
                .withName(owner.getMetadata().getName()).withUid(owner.getMetadata().getUid()).withController(true)
                .withBlockOwnerDeletion(true).build();
    }

    /** Whether {@code owner}, and no earlier object of its name, controls the object. */
    public static boolean controls(HasMetadata owner, HasMetadata object) {
        OwnerReference reference = ClusterView.controllerOf(object);
        return reference != null && reference.getUid().equals(owner.getMetadata().getUid());
    }

    /**
     * The name of the owner of that kind that controls an object, for {@code Informer.feed}: none when nobody does, or another kind.
     *
     * @param kind for example {@code ReplicaSet}
     */
    public static List<NamespacedName> nameOf(String kind, HasMetadata object) {
        OwnerReference reference = ClusterView.controllerOf(object);
        return reference == null || !reference.getKind().equals(kind)
                ? List.of()
                : List.of(NamespacedName.of(object.getMetadata().getNamespace(), reference.getName()));
    }

    /**
     * Whom a change of an object concerns, for {@code Informer.feed}: the owner that controls it or, while nobody does, everybody in its
     * namespace who would adopt it.
     *
     * @param type the kind of owner
     * @param selector what an owner of that kind selects
     */
    public static <O extends HasMetadata> Function<HasMetadata, List<NamespacedName>> concerned(ClusterView view,
            Class<O> type, Function<O, LabelQuery> selector) {
        String kind = HasMetadata.getKind(type);
        return object -> {
            if (ClusterView.controllerOf(object) != null) {
                return nameOf(kind, object);
            }
            List<O> owners = view.inNamespace(type, requireNonNullElse(object.getMetadata().getNamespace(), ""));
            if (owners.isEmpty()) {
                return List.of();
            }
            Map<String, String> labels = requireNonNullElse(object.getMetadata().getLabels(), Map.of());
            return owners.stream()
                    .filter(owner -> selector.apply(owner).matches(labels)).map(NamespacedName::of).toList();
        };
    }
}
