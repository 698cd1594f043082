package dev.highlander.controlplane.controllers.revision;

import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One owner's ControllerRevisions.
 *
 * @param latest the revision with the owner's current template
 * @param earlier all others, oldest first
 * @param collisions the owner's collisionCount
 */
public record History(ControllerRevision latest, List<ControllerRevision> earlier, int collisions) {
    private static final Comparator<ControllerRevision> BY_NUMBER = Comparator.comparingLong(History::number)
            .thenComparing(revision -> Objects.requireNonNullElse(revision.getMetadata().getCreationTimestamp(), ""))
            .thenComparing(revision -> revision.getMetadata().getName());

    /** Sorts the earlier ones. */
    public History {
        String name = latest.getMetadata().getName();
        earlier = earlier.stream().filter(one -> !one.getMetadata().getName().equals(name)).sorted(BY_NUMBER).toList();
    }

    /**
     * What is needed to make a template the latest revision.
     *
     * @param held an existing revision with that template, if any
     * @param number the revision number that it must have, which is the highest
     */
    record Next(Optional<ControllerRevision> held, long number) {}

    /** Plans the latest revision. A rollback renumbers the old revision, so that its pods need not be replaced. */
    static Next next(List<ControllerRevision> known, Template template) {
        Optional<ControllerRevision> newest = known.stream().max(BY_NUMBER);
        Optional<ControllerRevision> held = known.stream().filter(one -> Template.held(one.getData()).equals(template))
                .max(BY_NUMBER);
        long highest = newest.map(History::number).orElse(0L);
        return new Next(held, held.isPresent() && held.equals(newest) ? highest : highest + 1);
    }

    /** The revision of that name, if it is still there. */
    public Optional<ControllerRevision> named(String name) {
        return latest.getMetadata().getName().equals(name)
                ? Optional.of(latest)
                : earlier.stream().filter(one -> one.getMetadata().getName().equals(name)).findFirst();
    }

    static long number(ControllerRevision revision) {
        return revision.getRevision() == null ? 0 : revision.getRevision();
    }
}
