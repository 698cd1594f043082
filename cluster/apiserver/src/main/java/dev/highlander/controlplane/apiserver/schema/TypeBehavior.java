package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Defaulting and validation that a schema cannot express: conditional defaults and cross-field rules. It is attached by
 * type name and applies wherever the type occurs. Implementations must depend only on their arguments.
 */
public interface TypeBehavior {
    /** Sets no defaults and reports no errors. */
    TypeBehavior NONE = new TypeBehavior() {};

    /** Sets conditional defaults. Called after the object's static defaults and before its children are defaulted. */
    default void fillDefaults(ObjectNode value) {}

    /** Checks cross-field rules. Called after the individual fields were validated. */
    default void validate(ObjectNode value, FieldPath path, Problems problems) {}
}
