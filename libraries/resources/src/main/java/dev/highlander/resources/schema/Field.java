package dev.highlander.resources.schema;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The schema and validation rules of a record component. */
@Retention(RetentionPolicy.RUNTIME)
// On the field as well, only because checkers of imports look for annotations there.
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Field {
    /** One sentence for the reader of {@code kubectl explain}. */
    String doc();

    /** In which kinds of document it must be present. */
    Presence presence() default Presence.OPTIONAL;

    /** Another field that can stand in for this one, so that a schema requires one of the two; empty for none. */
    String unless() default "";

    /** The format of a string field, or of the strings in a list or a mapping. */
    Format format() default Format.TEXT;

    /** The format of a mapping's keys. */
    Format names() default Format.TEXT;

    /** The default value, as it would be written in YAML; empty for none. */
    String byDefault() default "";

    /** Other names for the same field, accepted as well. */
    String[] aliases() default {};

    /** The least number accepted. */
    long min() default Integer.MIN_VALUE;

    /** The greatest number accepted, and the greatest length of a list. */
    long max() default Integer.MAX_VALUE;

    /** For a list of records, the component that must be unique among its elements. */
    String listKey() default "";

    /**
     * Whether the field exists in a custom resource's spec. The name and namespace, for example, are in its metadata
     * instead.
     */
    boolean inCustomResource() default true;

    /** Where a field must be present. */
    enum Presence {
        /** The field may always be omitted. */
        OPTIONAL,
        /** The field is required in a custom resource, but optional in a config file. */
        REQUIRED_IN_CUSTOM_RESOURCE,
        /** The field is always required. */
        REQUIRED
    }
}
