package dev.highlander.controlplane.controllers.revision;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.owned.Claims;
import dev.highlander.controlplane.controllers.owned.Owners;
import dev.highlander.controlplane.controllers.owned.PodWriter;
import dev.highlander.reconcile.Expectations;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Manages the ControllerRevisions of one kind of owner.
 *
 * <p>A revision's name contains its content hash, so a retry after a crash or from a stale cache finds the existing
 * one. Thread-safe.
 */
public final class Revisions {
    /** Names of revisions leave room for a hash. */
    private static final int LONGEST_PREFIX = 223;

    private final KubernetesClient client;
    private final ClusterView view;
    private final Claims claims;
    private final String label;
    private final Expectations<NamespacedName> expectations;

    /**
     * Creates the manager for one kind of owner.
     *
     * @param label the label that holds a revision's hash
     */
    public Revisions(ClusterView view, String label) {
        this.client = view.client();
        this.view = view;
        this.claims = new Claims(client);
        this.label = label;
        Informer<ControllerRevision> copy = view.all(ControllerRevision.class);
        this.expectations = new Expectations<>(name -> copy.get(name.toString()), copy::revision, view.time(),
                PodWriter.PATIENCE);
    }

    /** Whether the cache reflects all revision writes for this owner. If not, a watch event will follow. */
    public boolean upToDate(NamespacedName owner) {
        return expectations.met(owner);
    }

    /** Forgets an owner that is gone. */
    public void forget(NamespacedName owner) {
        expectations.forget(owner);
    }

    /**
     * Ensures that the owner's template is its latest revision.
     *
     * @param selector selects the orphaned revisions to adopt
     * @param collisions the collisionCount in the owner's status
     * @throws KubernetesClientException if a write is rejected
     */
    public History settle(HasMetadata owner, LabelQuery selector, Template template, int collisions) {
        List<ControllerRevision> known = claims.claim(owner, selector,
                view.candidates(ControllerRevision.class, owner));
        History.Next next = History.next(known, template);
        if (next.held().isEmpty()) {
            return create(owner, known, template, next.number(), collisions);
        }
        ControllerRevision held = next.held().get();
        return new History(History.number(held) == next.number() ? held : renumber(owner, held, next.number()), known,
                collisions);
    }

    /** Deletes the given revisions, ignoring those that are already gone. */
    public void delete(HasMetadata owner, List<ControllerRevision> revisions) {
        for (ControllerRevision revision : revisions) {
            var meta = revision.getMetadata();
            try {
                client.raw("/apis/apps/v1/namespaces/" + meta.getNamespace() + "/controllerrevisions/" + meta.getName(),
                        "DELETE", new DeleteOptionsBuilder().withNewPreconditions().withUid(meta.getUid())
                                .endPreconditions().build());
                expectations.deleted(NamespacedName.of(owner), revision);
            } catch (KubernetesClientException e) {
                // Already deleted or recreated.
                if (e.getCode() != 404 && e.getCode() != 409) {
                    throw e;
                }
            }
        }
    }

    private History create(HasMetadata owner, List<ControllerRevision> known, Template template, long number,
            int collisions) {
        for (int taken = collisions;; taken++) {
            ControllerRevision wanted = revision(owner, template, number, taken);
            ControllerRevision found;
            try {
                found = client.resource(wanted).create();
            } catch (KubernetesClientException e) {
                if (e.getCode() != 409) {
                    throw e;
                }
                found = client.resource(wanted).get();
                if (found == null) {
                    throw e; // deleted meanwhile; the retry creates it
                }
            }
            if (Template.held(found.getData()).equals(template)) {
                expectations.written(NamespacedName.of(owner), found);
                return new History(found, known, taken);
            }
        }
    }

    private ControllerRevision revision(HasMetadata owner, Template template, long number, int collisions) {
        String hash = template.hash(collisions);
        String name = owner.getMetadata().getName();
        String prefix = name.length() > LONGEST_PREFIX ? name.substring(0, LONGEST_PREFIX) : name;
        Map<String, String> labels = new HashMap<>(Optional.ofNullable(template.pods().getMetadata())
                .map(meta -> meta.getLabels()).orElse(Map.of()));
        labels.put(label, hash);
        return new ControllerRevisionBuilder().withNewMetadata()
                .withNamespace(owner.getMetadata().getNamespace())
                .withName(prefix + "-" + hash)
                .withLabels(labels)
                .withAnnotations(requireNonNullElse(owner.getMetadata().getAnnotations(), Map.of()))
                .withOwnerReferences(Owners.controlling(owner))
                .endMetadata()
                .withData(template.stored())
                .withRevision(number)
                .build();
    }

    private ControllerRevision renumber(HasMetadata owner, ControllerRevision held, long number) {
        ControllerRevision written = client.resource(held).patch(PatchContext.of(PatchType.JSON_MERGE),
                Serialization.asJson(Map.of("metadata", Map.of("uid", held.getMetadata().getUid()), "revision",
                        number)));
        expectations.written(NamespacedName.of(owner), written);
        return written;
    }
}
