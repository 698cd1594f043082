package dev.highlander.resources.schema;

import dev.highlander.resources.document.NearestName;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.Value.Look;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Optional;

/** Parses and validates scalar fields: strings, numbers, booleans, durations and enum values. */
final class Scalars {
    private Scalars() {}

    static Optional<?> read(Shape.Named field, Shape.Kind kind, Value.Scalar scalar, String path, Problems problems) {
        Optional<?> read = switch (kind) {
            case Shape.Kind.Text ignored -> text(field, scalar);
            case Shape.Kind.Whole whole -> whole(field, whole, scalar);
            case Shape.Kind.Real ignored -> real(field, scalar);
            case Shape.Kind.Flag ignored -> scalar.bool();
            case Shape.Kind.Span ignored -> Spans.parse(scalar.text());
            case Shape.Kind.Choice choice -> choice(choice, scalar);
            default ->
                throw new IllegalArgumentException(kind + " is not a single value");
        };
        if (read.isEmpty()) {
            Optional<String> hint = kind instanceof Shape.Kind.Choice choice
                    ? NearestName.hint(scalar.text(), choice.names())
                    : Optional.empty();
            String expected = kind instanceof Shape.Kind.Text
                    ? field.field().format().explain(scalar.text())
                    : expected(field, kind);
            problems.add(Problem.error(scalar.at(), path, scalar.describe(), expected).hinting(hint));
        }
        return read;
    }

    static String expected(Shape.Named field, Shape.Kind kind) {
        return switch (kind) {
            case Shape.Kind.Text ignored -> field.field().format().expected();
            case Shape.Kind.Whole ignored -> expectedNumber(field.field().min(), field.field().max());
            case Shape.Kind.Real ignored ->
                "expected a number from " + field.field().min() + " to " + field.field().max();
            case Shape.Kind.Flag ignored -> "expected `true` or `false`";
            case Shape.Kind.Span ignored -> Format.DURATION.expected();
            case Shape.Kind.Choice choice -> "expected one of " + String.join(", ", choice.names());
            default ->
                "expected something else";
        };
    }

    private static String expectedNumber(long min, long max) {
        if (max != Integer.MAX_VALUE) {
            return "expected a whole number from " + min + " to " + max;
        }
        return min == Integer.MIN_VALUE ? "expected a whole number" : "expected a whole number not below " + min;
    }

    private static Optional<String> text(Shape.Named field, Value.Scalar scalar) {
        return Optional.of(scalar.look() == Look.NOTHING ? "" : scalar.text()).filter(field.field().format()::accepts);
    }

    private static Optional<?> whole(Shape.Named field, Shape.Kind.Whole kind, Value.Scalar scalar) {
        Optional<Long> number = scalar.integer()
                .filter(found -> found >= field.field().min() && found <= field.field().max());
        return kind.wide() ? number : number.map(Long::intValue);
    }

    private static Optional<Double> real(Shape.Named field, Value.Scalar scalar) {
        return scalar.number().map(BigDecimal::doubleValue)
                .filter(number -> number >= field.field().min() && number <= field.field().max());
    }

    private static Optional<?> choice(Shape.Kind.Choice choice, Value.Scalar scalar) {
        return Arrays.stream(choice.type().getEnumConstants())
                .filter(constant -> constant.toString().equals(scalar.text())).findFirst();
    }
}
