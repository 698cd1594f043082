package dev.highlander.sharding.labels;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** What an object's labels are to say next. Pure. */
sealed interface Labelling {
    /** They are as they should be, or somebody else has to do something first. */
    record Fine(boolean waiting) implements Labelling {}

    /** The replica that has it is to let go. */
    record Drain(String from) implements Labelling {}

    /**
     * Nobody works on it any more, so it can be somebody's.
     *
     * @param epoch higher than that of everybody who has had it
     */
    record Give(String to, long epoch) implements Labelling {}

    /** How a replica stands that an object names. */
    enum Standing {
        /** It may be at work on the object. */
        ACTING,
        /** It is not, and will not be before it has joined anew. */
        ENDED,
        /** Nobody knows. */
        UNKNOWN
    }

    /** Tells how replicas stand. */
    interface Replicas {
        Standing of(String replica);
    }

    /**
     * Decides for one object.
     *
     * @param wanted who is to have it; nothing if there is nobody
     */
    static Labelling next(ObjectMeta object, LabelNames names, Optional<String> wanted, Replicas replicas) {
        Map<String, String> labels = Objects.requireNonNullElse(object.getLabels(), Map.of());
        String owner = labels.getOrDefault(names.shard(), "");
        boolean drained = labels.containsKey(names.drain());
        if (wanted.isEmpty() || (wanted.get().equals(owner) && !drained)) {
            return new Fine(false);
        }
        if (owner.isEmpty() || replicas.of(owner) == Standing.ENDED) {
            return new Give(wanted.get(), epoch(object, names) + 1);
        }
        // Also if it is to keep the object after all: it may have let go a moment ago, and only it can say so.
        return drained || replicas.of(owner) == Standing.UNKNOWN ? new Fine(true) : new Drain(owner);
    }

    private static long epoch(ObjectMeta object, LabelNames names) {
        String text = Objects.requireNonNullElse(object.getAnnotations(), Map.<String, String>of())
                .getOrDefault(names.epoch(), "0");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }
}
