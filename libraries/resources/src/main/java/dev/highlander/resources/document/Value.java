package dev.highlander.resources.document;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node of a parsed YAML or JSON document, with its source location. It is a scalar, a list or a mapping. The tree is
 * immutable and has no cycles.
 */
public sealed interface Value {

    /** Returns where the value begins. */
    Location at();

    /** Returns what to call this value in a message: {@code "a list"}, {@code "a mapping"}, or the text itself. */
    String describe();

    /** Returns whether it is null, or was left without a value. */
    default boolean isNull() {
        return this instanceof Scalar scalar && scalar.look() == Look.NOTHING;
    }

    /** Returns the value under a name, if this is a mapping that has one that is not null. */
    default Optional<Value> member(String name) {
        return this instanceof Mapping mapping
                ? Optional.ofNullable(mapping.members().get(name)).map(Member::value).filter(value -> !value.isNull())
                : Optional.empty();
    }

    /** A scalar's inferred YAML type: {@code 8080} is an integer, and {@code "8080"} a string. */
    enum Look {
        TEXT, INTEGER, DECIMAL, BOOLEAN, NOTHING
    }

    /**
     * A string, number, boolean or null.
     *
     * @param text as written, without quotes
     * @param look the inferred YAML type
     */
    record Scalar(Location at, String text, Look look) implements Value {
        @Override
        public String describe() {
            return look == Look.NOTHING ? "nothing" : text;
        }

        /** Parses the text as a boolean; {@code yes} and {@code on} are true, as for kubectl. */
        public Optional<Boolean> bool() {
            return PlainScalars.bool(text);
        }

        /**
         * Parses the text as a number; without quotes, {@code 0644} is octal and {@code 0x1F} hexadecimal, as for
         * kubectl.
         */
        public Optional<BigDecimal> number() {
            return look == Look.TEXT ? PlainScalars.decimal(text) : PlainScalars.number(text);
        }

        /** Returns the {@link #number}, if it is whole and fits 64 bits. */
        public Optional<Long> integer() {
            try {
                return number().map(BigDecimal::longValueExact);
            } catch (ArithmeticException ignored) {
                return Optional.empty();
            }
        }
    }

    /** A list. */
    record Sequence(Location at, List<Value> items) implements Value {
        public Sequence {
            items = List.copyOf(items);
        }

        @Override
        public String describe() {
            return "a list";
        }
    }

    /** A mapping with unique keys, in the order in which they were written. */
    record Mapping(Location at, Map<String, Member> members) implements Value {
        public Mapping {
            members = java.util.Collections.unmodifiableMap(new java.util.LinkedHashMap<>(members));
        }

        @Override
        public String describe() {
            return "a mapping";
        }
    }

    /**
     * The value of one key in a mapping.
     *
     * @param nameAt where the name was written
     */
    record Member(Location nameAt, Value value) {}
}
