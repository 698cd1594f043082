package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import dev.cel.runtime.CelRuntimeBuilder;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.CelStandardFunctions.StandardFunction;
import dev.cel.runtime.RuntimeEquality;
import dev.cel.runtime.RuntimeHelpers;
import dev.cel.runtime.standard.AddOperator.AddOverload;
import dev.cel.runtime.standard.DoubleFunction.DoubleOverload;
import dev.cel.runtime.standard.DurationFunction.DurationOverload;
import dev.cel.runtime.standard.InOperator.InOverload;
import dev.cel.runtime.standard.IntFunction.IntOverload;
import dev.cel.runtime.standard.StringFunction.StringOverload;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import dev.highlander.cron.internal.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Standard functions of CEL that behave differently in Kubernetes: {@code ==}, {@code !=}, {@code in} and the {@code +} of lists respect
 * {@code x-kubernetes-list-type}, doubles are printed as in Go, and conversions from strings fail with other messages.
 */
final class Operators {
    private static final RuntimeEquality STANDARD = RuntimeEquality.create(RuntimeHelpers.create(),
            Environment.OPTIONS);

    private static final Set<Object> REPLACED = Set.of(AddOverload.ADD_LIST, InOverload.IN_LIST,
            IntOverload.STRING_TO_INT64,
            DoubleOverload.STRING_TO_DOUBLE, DurationOverload.STRING_TO_DURATION, StringOverload.DOUBLE_TO_STRING);

    private Operators() {}

    /** Installs the standard functions in a runtime, with these replacements. */
    static CelRuntimeBuilder addTo(CelRuntimeBuilder runtime) {
        return runtime.setStandardEnvironmentEnabled(false)
                .setStandardFunctions(CelStandardFunctions.newBuilder()
                        .filterFunctions((function, overload) -> function != StandardFunction.EQUALS
                                && function != StandardFunction.NOT_EQUALS && !REPLACED.contains(overload))
                        .build())
                .addFunctionBindings(CelFunctionBinding.from("equals", Object.class, Object.class, Operators::equal),
                        CelFunctionBinding.from("not_equals", Object.class, Object.class,
                                (left, right) -> !equal(left, right)),
                        CelFunctionBinding.from("add_list", List.class, List.class, Operators::concatenate),
                        CelFunctionBinding.from("in_list", Object.class, List.class, Operators::contains),
                        CelFunctionBinding.from("double_to_string", Double.class, Operators::text),
                        conversion("string_to_int64", "int", Long::parseLong),
                        conversion("string_to_double", "double", Double::parseDouble),
                        conversion("string_to_duration", "google.protobuf.Duration",
                                Operators::duration));
    }

    /** The left operand decides whether order counts. */
    static boolean equal(Object left, Object right) {
        if (left instanceof TypedObject one && right instanceof TypedObject other) {
            return one.sameAs(other);
        }
        if (left instanceof TypedList one && right instanceof List<?> other) {
            return one.isOrdered()
                    ? one.size() == other.size()
                            && IntStream.range(0, one.size()).allMatch(i -> equal(one.get(i), other.get(i)))
                    : one.hasSameItemsAs(other);
        }
        return STANDARD.objectEquals(left, right);
    }

    private static CelFunctionBinding conversion(String overload, String type,
            CelFunctionOverload.Unary<String> parser) {
        return CelFunctionBinding.from(overload, String.class, text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("type conversion error from 'string' to '" + type + "'", e);
            }
        });
    }

    /** cel-java's parser lacks some of Go's forms, but knows durations of more than 292 years. */
    static Duration duration(String text) {
        return GoDuration.parse(text).orElseGet(() -> RuntimeHelpers.createJavaDurationFromString(text));
    }

    private static String text(double number) {
        if (Double.isInfinite(number)) {
            return number > 0 ? "+Inf" : "-Inf";
        }
        return Double.isNaN(number) ? "NaN" : GoSyntax.plain(number);
    }

    private static boolean contains(Object value, List<?> list) {
        return list.stream().anyMatch(item -> equal(value, item));
    }

    private static List<Object> concatenate(List<?> left, List<?> right) {
        return left instanceof TypedList typed && !typed.isOrdered()
                ? typed.merged(right)
                : Stream.<Object>concat(left.stream(), right.stream()).toList();
    }
}
