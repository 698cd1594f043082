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

/** Builds and reads controller references. An object may have many owners, but at most one controller. */
public final class Owners {
    private Owners() {}

    /** Returns a controller reference to {@code owner}. */
    public static OwnerReference controlling(HasMetadata owner) {
        return new OwnerReferenceBuilder().withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
                .withName(owner.getMetadata().getName()).withUid(owner.getMetadata().getUid()).withController(true)
                .withBlockOwnerDeletion(true).build();
    }

    /** Whether {@code owner}, compared by UID, is the object's controller. */
    public static boolean controls(HasMetadata owner, HasMetadata object) {
        OwnerReference reference = ClusterView.controllerOf(object);
        return reference != null && reference.getUid().equals(owner.getMetadata().getUid());
    }

    /**
     * Maps an object to its controller's key, for {@code Informer.feed}; empty unless the controller has this kind.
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
     * Maps an object to the owners to enqueue, for {@code Informer.feed}: its controller or, for an orphan, all owners
     * in its namespace whose selector matches.
     *
     * @param type the owners' kind
     * @param selector returns an owner's selector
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
