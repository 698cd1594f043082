package dev.highlander.controlplane.controllers.revision;

import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The revisions of one owner.
 *
 * @param latest the one that holds the owner's template now
 * @param earlier all others, the oldest first
 * @param collisions how many names were found taken since the owner was made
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
     * What must be done so that a template has the latest revision.
     *
     * @param held the revision that holds it already, if any
     * @param number the number that its revision must have: the highest of all
     */
    record Next(Optional<ControllerRevision> held, long number) {}

    /** Decides: a template that comes back gets its old revision with a new number, so that its pods need not be replaced. */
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
