package dev.highlander.controlplane.controllers.owned;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an owner's objects and its selector in agreement: what matches and belongs to nobody is adopted, what is owned and matches no longer
 * is let go.
 *
 * <p>Before the first adoption the owner is read from the API server itself: a copy that lags must not let a deleted owner, or an earlier one
 * of the same name, take what its successor will need.
 */
public final class Claims {
    private final KubernetesClient client;
    private final List<String> finalizers;

    /** What an object is to an owner. */
    public enum Relation {
        /** It belongs to the owner. */
        OWNED,
        /** It belongs to nobody and should belong to the owner. */
        ADOPTABLE,
        /** It belongs to the owner and should not. */
        RELEASABLE,
        /** It is none of the owner's business. */
        FOREIGN
    }

    /** Claims by that client. */
    public Claims(KubernetesClient client) {
        this(client, List.of());
    }

    /** Claims whose objects also get these finalizers when they are adopted, and lose them when they are let go. */
    public Claims(KubernetesClient client, List<String> finalizers) {
        this.client = client;
        this.finalizers = List.copyOf(finalizers);
    }

    /** What {@code object} is to {@code owner}, whose selector is given. */
    public static Relation relation(HasMetadata owner, LabelQuery selector, HasMetadata object) {
        boolean matches = selector.matches(requireNonNullElse(object.getMetadata().getLabels(), Map.of()));
        boolean ownerLeaves = owner.getMetadata().getDeletionTimestamp() != null;
        if (ClusterView.controllerOf(object) != null) {
            if (!Owners.controls(owner, object)) {
                return Relation.FOREIGN;
            }
            if (matches) {
                return Relation.OWNED;
            }
            return ownerLeaves ? Relation.FOREIGN : Relation.RELEASABLE;
        }
        boolean free = matches && !ownerLeaves && object.getMetadata().getDeletionTimestamp() == null;
        return free ? Relation.ADOPTABLE : Relation.FOREIGN;
    }

    /**
     * Adopts and releases.
     *
     * @param candidates the objects that may concern the owner, see {@link ClusterView#candidates}
     * @return those that belong to the owner now
     * @throws KubernetesClientException a write failed for another reason than that the object is gone
     */
    public <T extends HasMetadata> List<T> claim(HasMetadata owner, LabelQuery selector, Collection<T> candidates) {
        List<T> owned = new ArrayList<>();
        @Nullable
        Boolean mayAdopt = null;
        for (T object : candidates) {
            switch (relation(owner, selector, object)) {
                case OWNED -> owned.add(object);
                case RELEASABLE -> release(owner, object);
                case ADOPTABLE -> {
                    if (mayAdopt == null) {
                        mayAdopt = stillThere(owner);
                    }
                    if (mayAdopt) {
                        T adopted = adopt(owner, object);
                        if (adopted != null) {
                            owned.add(adopted);
                        }
                    }
                }
                case FOREIGN -> {
                }
            }
        }
        return owned;
    }

    private boolean stillThere(HasMetadata owner) {
        HasMetadata now = client.resource(owner).get();
        return now != null && now.getMetadata().getUid().equals(owner.getMetadata().getUid())
                && now.getMetadata().getDeletionTimestamp() == null;
    }

    private <T extends HasMetadata> @Nullable T adopt(HasMetadata owner, T object) {
        Map<String, Object> metadata = Map.of("uid", object.getMetadata().getUid(), "ownerReferences",
                List.of(Owners.controlling(owner)), "finalizers", finalizers);
        return patch(object, metadata);
    }

    /** Takes the owner off an object, if it is still there. */
    public void release(HasMetadata owner, HasMetadata object) {
        patch(object, Map.of("uid", object.getMetadata().getUid(), "ownerReferences",
                List.of(Map.of("$patch", "delete", "uid", owner.getMetadata().getUid())),
                "$deleteFromPrimitiveList/finalizers", finalizers));
    }

    private <T extends HasMetadata> @Nullable T patch(T object, Map<String, Object> metadata) {
        try {
            return client.resource(object).patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                    Serialization.asJson(Map.of("metadata", metadata)));
        } catch (KubernetesClientException e) {
            // Gone meanwhile, or (422) somebody else has taken the owner off or put another on: its next event tells.
            if (e.getCode() == 404 || e.getCode() == 422) {
                return null;
            }
            throw e;
        }
    }
}
