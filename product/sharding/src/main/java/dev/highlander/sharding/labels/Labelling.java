package dev.highlander.sharding.labels;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The next change to an object's shard labels. Pure. */
sealed interface Labelling {
    /** No change: the labels are correct, or the sharder is {@code waiting} for the owner. */
    record NoChange(boolean waiting) implements Labelling {}

    /** Ask the current owner to release the object. */
    record Drain(String from) implements Labelling {}

    /**
     * Assign the object, which no replica is processing.
     *
     * @param epoch higher than that of any earlier owner
     */
    record Assign(String to, long epoch) implements Labelling {}

    /** The state of the replica that an object's label names. */
    enum ReplicaState {
        /** The replica may be processing the object. */
        ACTING,
        /** The replica has stopped, and must rejoin before it processes anything. */
        ENDED,
        /** The replica has no known Lease. */
        UNKNOWN
    }

    /** Looks up a replica's state. */
    interface Replicas {
        ReplicaState of(String replica);
    }

    /**
     * Decides the next change for one object.
     *
     * @param wanted the desired owner; empty if there are no replicas
     */
    static Labelling next(ObjectMeta object, LabelNames names, Optional<String> wanted, Replicas replicas) {
        Map<String, String> labels = Objects.requireNonNullElse(object.getLabels(), Map.of());
        String owner = labels.getOrDefault(names.shard(), "");
        boolean drained = labels.containsKey(names.drain());
        if (wanted.isEmpty() || (wanted.get().equals(owner) && !drained)) {
            return new NoChange(false);
        }
        if (owner.isEmpty() || replicas.of(owner) == ReplicaState.ENDED) {
            return new Assign(wanted.get(), epoch(object, names) + 1);
        }
        // A drain is never cancelled, even if the owner is to keep the object: it may have just released it.
        return drained || replicas.of(owner) == ReplicaState.UNKNOWN ? new NoChange(true) : new Drain(owner);
    }

    private static long epoch(ObjectMeta object, LabelNames names) {
        String text = Objects.requireNonNullElse(object.getAnnotations(), Map.<String, String>of())
                .getOrDefault(names.epoch(), "0");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }
}
