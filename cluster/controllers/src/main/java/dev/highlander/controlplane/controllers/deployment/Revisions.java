package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The revision annotations of a Deployment's ReplicaSets, which {@code kubectl rollout history} and {@code undo} read.
 *
 * <p>The current template has the highest revision. A rollback gives the ReplicaSet a new revision, and records its
 * earlier ones.
 */
final class Revisions {
    static final String REVISION = "deployment.kubernetes.io/revision";
    static final String EARLIER = "deployment.kubernetes.io/revision-history";
    /** The Deployment's replica count when this ReplicaSet was last scaled. */
    static final String DESIRED = "deployment.kubernetes.io/desired-replicas";
    /** The Deployment's replicas plus maxSurge at that time. */
    static final String MOST = "deployment.kubernetes.io/max-replicas";

    /** Annotations that are not copied from a Deployment to its ReplicaSets. */
    private static final Set<String> OWN = Set.of(REVISION, EARLIER, DESIRED, MOST,
            "kubectl.kubernetes.io/last-applied-configuration", "deprecated.deployment.rollback.to");
    /** The maximum length of the revision history annotation, as in Kubernetes. */
    private static final int MAX_HISTORY_LENGTH = 2000;

    private Revisions() {}

    /** The revision of a replica set; 0 when it has none. */
    static long of(ReplicaSet set) {
        return number(annotations(set).get(REVISION), 0);
    }

    /** Returns the highest revision plus one. */
    static long after(Collection<ReplicaSet> sets) {
        return sets.stream().mapToLong(Revisions::of).max().orElse(0) + 1;
    }

    /** An object's annotations, never null. */
    static Map<String, String> annotations(HasMetadata object) {
        return requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
    }

    /** The number in a replica set's annotation, or {@code otherwise}. */
    static int size(ReplicaSet set, String annotation, int otherwise) {
        return (int) number(annotations(set).get(annotation), otherwise);
    }

    /**
     * Returns the current ReplicaSet's annotations: those copied from the Deployment, and its revision.
     *
     * @param present its existing annotations
     * @param revision the minimum revision
     */
    static Map<String, String> current(Deployment deployment, Map<String, String> present, long revision) {
        Map<String, String> all = new LinkedHashMap<>(present);
        annotations(deployment).forEach((key, value) -> {
            if (!OWN.contains(key)) {
                all.put(key, value);
            }
        });
        String before = present.get(REVISION);
        if (number(before, 0) < revision) {
            all.put(REVISION, Long.toString(revision));
            if (before != null) {
                all.put(EARLIER, earlier(present.get(EARLIER), before));
            }
        }
        return all;
    }

    /** Adds the desired-replicas and max-replicas annotations. */
    static Map<String, String> sized(Map<String, String> present, Limits limits) {
        Map<String, String> all = new LinkedHashMap<>(present);
        all.put(DESIRED, Integer.toString(limits.replicas()));
        all.put(MOST, Integer.toString(limits.most()));
        return all;
    }

    /** Appends a revision to the history, dropping the oldest ones if it gets too long. */
    private static String earlier(@Nullable String known, String revision) {
        Deque<String> all = new ArrayDeque<>(known == null || known.isEmpty() ? List.of() : List.of(known.split(",")));
        all.add(revision);
        String text = String.join(",", all);
        while (text.length() > MAX_HISTORY_LENGTH) {
            all.remove();
            text = String.join(",", all);
        }
        return text;
    }

    private static long number(@Nullable String text, long otherwise) {
        try {
            return text == null ? otherwise : Long.parseLong(text);
        } catch (NumberFormatException _) {
            return otherwise;
        }
    }
}
