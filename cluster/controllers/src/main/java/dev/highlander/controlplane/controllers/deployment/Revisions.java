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
 * The annotations in which a deployment keeps its history: {@code kubectl rollout history} and {@code undo} read them.
 *
 * <p>The newest template has the highest revision. One that comes back gets a new revision, and its replica set notes those it had.
 */
final class Revisions {
    static final String REVISION = "deployment.kubernetes.io/revision";
    static final String EARLIER = "deployment.kubernetes.io/revision-history";
    /** How many replicas the deployment wanted when this replica set was last given a size. */
    static final String DESIRED = "deployment.kubernetes.io/desired-replicas";
    /** How many pods the deployment might have had then. */
    static final String MOST = "deployment.kubernetes.io/max-replicas";

    /** What a deployment's replica sets do not take over from it. */
    private static final Set<String> OWN = Set.of(REVISION, EARLIER, DESIRED, MOST,
            "kubectl.kubernetes.io/last-applied-configuration", "deprecated.deployment.rollback.to");
    /** Characters of earlier revisions that are kept, as in Kubernetes. */
    private static final int MEMORY = 2000;

    private Revisions() {}

    /** The revision of a replica set; 0 when it has none. */
    static long of(ReplicaSet set) {
        return number(annotations(set).get(REVISION), 0);
    }

    /** The revision after all of these. */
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
     * The annotations of the replica set that has the deployment's template: the deployment's own, and its revision.
     *
     * @param present what it has so far
     * @param revision the one it needs at least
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

    /** The same with the sizes that a scaled replica set notes. */
    static Map<String, String> sized(Map<String, String> present, Limits limits) {
        Map<String, String> all = new LinkedHashMap<>(present);
        all.put(DESIRED, Integer.toString(limits.replicas()));
        all.put(MOST, Integer.toString(limits.most()));
        return all;
    }

    /** The list with one more at its end; the first ones are forgotten when it grows too long. */
    private static String earlier(@Nullable String known, String revision) {
        Deque<String> all = new ArrayDeque<>(known == null || known.isEmpty() ? List.of() : List.of(known.split(",")));
        all.add(revision);
        String text = String.join(",", all);
        while (text.length() > MEMORY) {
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
