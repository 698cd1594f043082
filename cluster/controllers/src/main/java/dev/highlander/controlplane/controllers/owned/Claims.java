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
 * Adopts matching orphans and releases owned objects that no longer match the selector, like Kubernetes'
 * {@code ControllerRefManager}.
 *
 * <p>Before the first adoption it reads the owner from the API server, so that a stale cache cannot make a deleted or
 * replaced owner adopt objects.
 */
public final class Claims {
    private final KubernetesClient client;
    private final List<String> finalizers;

    /** An object's relation to an owner. */
    public enum Relation {
        /** The owner controls the object, which matches its selector. */
        OWNED,
        /** The object is an orphan that the owner should adopt. */
        ADOPTABLE,
        /** The owner controls the object, but it no longer matches. */
        RELEASABLE,
        /** The owner should ignore the object. */
        FOREIGN
    }

    public Claims(KubernetesClient client) {
        this(client, List.of());
    }

    /** Also adds the given finalizers on adoption, and removes them on release. */
    public Claims(KubernetesClient client, List<String> finalizers) {
        this.client = client;
        this.finalizers = List.copyOf(finalizers);
    }

    /** Classifies an object for an owner with the given selector. */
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
     * Adopts and releases objects as needed.
     *
     * @param candidates see {@link ClusterView#candidates}
     * @return the objects that the owner now controls
     * @throws KubernetesClientException if a write fails, unless the object is gone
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

    /** Removes the owner reference from an object, if the object still exists. */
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
            // The object was deleted (404), or its owners changed concurrently (422). A watch event follows.
            if (e.getCode() == 404 || e.getCode() == 422) {
                return null;
            }
            throw e;
        }
    }
}
