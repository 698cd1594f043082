package dev.highlander.controlplane.apiserver.kinds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A kind's create, update and delete behaviour beyond its schema, like a REST strategy in Kubernetes. The methods
 * depend only on their arguments.
 *
 * <p>A write runs decoding, defaulting, admission, {@code prepareFor…}, schema and {@code TypeBehavior} validation,
 * {@code validate…} and warnings, in that order. The caller handles what all kinds share: system metadata, the
 * separation of spec and status, and the generation.
 */
public interface Strategy {
    /** A strategy with no kind-specific behaviour. */
    Strategy PLAIN = new Strategy() {};

    /** Adjusts a new object. If the kind has a status subresource, the status has already been dropped. */
    default void prepareForCreate(ObjectNode created) {}

    /** Adjusts an updated object. The old status has already been copied to it. */
    default void prepareForUpdate(ObjectNode updated, ObjectNode old) {}

    /** Adjusts a status update. Everything except status and metadata has already been copied from the old object. */
    default void prepareForStatusUpdate(ObjectNode updated, ObjectNode old) {}

    /** Validates a created or updated object. */
    default void validate(ObjectNode object, Problems problems) {}

    /** Validates an update in addition to {@link #validate}, for example for immutable fields. */
    default void validateUpdate(ObjectNode updated, ObjectNode old, Problems problems) {}

    /** Validates a status update. */
    default void validateStatusUpdate(ObjectNode updated, ObjectNode old, Problems problems) {}

    /**
     * Validates an update through a subresource, in addition to {@link #validate}. Fields outside that subresource are
     * unchanged.
     *
     * @param subresource one of {@link Subresource#PARTS}
     */
    default void validatePartUpdate(String subresource, ObjectNode updated, ObjectNode old, Problems problems) {}

    /**
     * Evaluates the CRD's CEL validation rules. This runs last, and is skipped if the object does not match its schema.
     *
     * @param object the created or updated object
     * @param old the stored object, or null for a creation
     * @param problems the errors found so far
     */
    default void validateByRules(ObjectNode object, @Nullable ObjectNode old, Problems problems) {}

    /** Like {@link #validateByRules}, for a write to the status subresource. */
    default void validateStatusByRules(ObjectNode object, ObjectNode old, Problems problems) {
        validateByRules(object, old, problems);
    }

    /** Returns the client warnings for a valid object. */
    default List<String> warnings(ObjectNode object) {
        return List.of();
    }

    /** The warning for every request to a deprecated version, or null. */
    default @Nullable String deprecation() {
        return null;
    }

    /** Whether a creation keeps the client's status. Nodes register with theirs. */
    default boolean keepsStatusOnCreate() {
        return false;
    }

    /** Whether a PUT may omit the resourceVersion. */
    default boolean allowsUnconditionalUpdate() {
        return true;
    }

    /** Whether a PUT to a name that does not exist creates the object. */
    default boolean allowsCreateOnUpdate() {
        return false;
    }

    /**
     * Whether a change outside metadata and status increments {@code metadata.generation}. False for kinds such as
     * ConfigMap, Secret and Lease.
     */
    default boolean hasGeneration() {
        return false;
    }

    /** Whether a change of annotations raises the generation, too; Kubernetes does that for deployments only. */
    default boolean countsAnnotations() {
        return false;
    }

    /**
     * Returns the deletion grace period in seconds: 0 for immediate deletion, or negative if the kind has no graceful
     * deletion.
     *
     * @param object the object
     * @param requested the client's gracePeriodSeconds, or -1 if unset
     */
    default long graceSeconds(ObjectNode object, long requested) {
        return -1;
    }

    /**
     * Called when deletion starts. Returns whether the object must remain regardless of grace period and finalizers, as
     * a Namespace does until it is empty. May mark the object as terminating.
     */
    default boolean staysWhenDeleted(ObjectNode object) {
        return false;
    }

    /**
     * Whether a terminating object must remain although it has no metadata finalizers, as a Namespace does while it has
     * {@code spec.finalizers}.
     */
    default boolean isHeld(ObjectNode object) {
        return false;
    }

    /** Whether a delete request returns the deleted object instead of a Status. */
    default boolean answersWithDeleted() {
        return false;
    }

    /** The default {@code propagationPolicy} for deletions. */
    default Propagation defaultPropagation() {
        return Propagation.BACKGROUND;
    }

    /** What happens to the dependents of a deleted object. */
    enum Propagation {
        /** The garbage collector deletes them after their owner. */
        BACKGROUND,
        /** They are deleted before their owner. */
        FOREGROUND,
        /** They are kept. */
        ORPHAN
    }
}
