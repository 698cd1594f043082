package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.schema.FieldProblem.Kind;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks a value against the OpenAPI v3 keywords of its schema, with the errors and the wording of Kubernetes. Each keyword is
 * checked if it applies to the value's actual type, whatever type the schema wants. The errors of an unchanged value are dropped.
 */
final class KeywordValidator {
    private static final double LARGEST_EXACT_INTEGER = 0x1p53 - 1;
    private static final double ROUNDING = 1e-9;

    private final List<Failure> failures = new ArrayList<>();
    /** How far the value has matched its schema, counted as Kubernetes does. Only {@link #closestMatch} depends on it. */
    private int checksMade;

    /** The path is relative to the value at which validation began. */
    private record Failure(Kind kind, FieldPath path, String message) {}

    /** The outcome of one alternative. */
    private record Result(List<Failure> failures, int checksMade) {
        boolean isValid() {
            return failures.isEmpty();
        }
    }

    private KeywordValidator() {}

    /** Messages name fields by their path from {@code root}. */
    static void validate(Correlation value, FieldPath root, Problems problems) {
        KeywordValidator validator = new KeywordValidator();
        validator.checkValue(value, FieldPath.ROOT);
        validator.failures.stream().map(failure -> {
            String below = failure.path.toString();
            String field = below.isEmpty() ? root.toString() : root.field(below).toString();
            return new FieldProblem(failure.kind, field.isEmpty() ? "<nil>" : field, failure.message);
        }).distinct()
                .forEach(problem -> problems.add(problem.kind(), FieldPath.of(problem.field()), problem.message()));
    }

    private void checkValue(Correlation at, FieldPath path) {
        int before = failures.size();
        SchemaNode schema = (SchemaNode) at.schema();
        JsonNode value = at.value();
        checkType(schema, value, path);
        if (!value.isNull()) {
            checkJunctors(schema.rules(), value, path);
            checksMade++;
        }
        switch (value.getNodeType()) {
            case STRING -> checkString(schema, value, path);
            case NUMBER -> checkNumber(schema, value, path);
            case ARRAY -> checkArray(schema, at, path);
            case OBJECT -> checkObject(schema, at, path);
            case BOOLEAN, NULL, BINARY, MISSING, POJO -> {
                // no keywords of their own
            }
        }
        checkEnum(schema.rules().allowed(), value, path);
        if (failures.size() > before && at.isUnchanged()) {
            failures.subList(before, failures.size()).clear();
        }
    }

    private void checkType(SchemaNode schema, JsonNode value, FieldPath path) {
        boolean typed = schema.type() != Schema.Type.ANY;
        boolean formatted = Formats.isKnown(schema.format());
        if (!typed && !formatted) {
            return;
        }
        checksMade++;
        String wanted = schema.type() == Schema.Type.INT_OR_STRING ? "integer,string" : schema.type().word();
        boolean numeric = wanted.startsWith("integer") || wanted.equals("number");
        if (value.isNull()) {
            if (typed && !schema.nullable()) {
                wrongType(path, wanted, "null");
            }
        } else if (hasType(schema, value) || (formatted && !numeric && (value.isTextual() || value.isArray()))) {
            checksMade++;
        } else if (formatted && !value.isTextual() && !value.isArray()) {
            wrongType(path, schema.format(), value.isNumber() ? GoSyntax.type(value) : "");
        } else {
            wrongType(path, wanted, typeOf(value));
        }
    }

    private static boolean hasType(SchemaNode schema, JsonNode value) {
        return switch (schema.type()) {
            case OBJECT, MAP -> value.isObject();
            case ARRAY -> value.isArray();
            case STRING, QUANTITY -> value.isTextual();
            case INTEGER -> isInteger(value);
            case NUMBER -> value.isNumber();
            case BOOLEAN -> value.isBoolean();
            case INT_OR_STRING -> isInteger(value) || value.isTextual();
            case ANY -> false;
        };
    }

    private static boolean isInteger(JsonNode value) {
        return value.isIntegralNumber()
                || (value.canConvertToExactIntegral() && Math.abs(value.doubleValue()) <= LARGEST_EXACT_INTEGER);
    }

    private static String typeOf(JsonNode value) {
        return switch (value.getNodeType()) {
            case STRING -> "string";
            case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
            case BOOLEAN -> "boolean";
            case ARRAY -> "array";
            case OBJECT -> "object";
            case NULL, MISSING, BINARY, POJO -> "null";
        };
    }

    private void checkJunctors(ValueRules rules, JsonNode value, FieldPath path) {
        if (!rules.anyOf().isEmpty()) {
            checkAnyOf(validateEach(rules.anyOf(), value, path), path);
        }
        if (!rules.oneOf().isEmpty()) {
            checkOneOf(validateEach(rules.oneOf(), value, path), path);
        }
        if (!rules.allOf().isEmpty()) {
            checkAllOf(validateEach(rules.allOf(), value, path), path);
        }
        Schema not = rules.not();
        if (not != null && validateAlternative(not, value, path).isValid()) {
            junctorFailed(path, "must not validate the schema (not)");
        }
    }

    private void checkAnyOf(List<Result> results, FieldPath path) {
        if (countValid(results) == 0) {
            junctorFailed(path, "must validate at least one schema (anyOf)");
        }
        include(closestMatch(results));
    }

    private void checkOneOf(List<Result> results, FieldPath path) {
        long valid = countValid(results);
        if (valid != 1) {
            junctorFailed(path, "must validate one and only one schema (oneOf). "
                    + (valid == 0 ? "Found none valid" : "Found " + valid + " valid alternatives"));
        }
        if (valid <= 1) {
            include(closestMatch(results));
        }
    }

    private void checkAllOf(List<Result> results, FieldPath path) {
        results.forEach(this::include);
        long valid = countValid(results);
        if (valid < results.size()) {
            junctorFailed(path, "must validate all the schemas (allOf)" + (valid == 0 ? ". None validated" : ""));
        }
    }

    private static List<Result> validateEach(List<Schema> alternatives, JsonNode value, FieldPath path) {
        return alternatives.stream().map(alternative -> validateAlternative(alternative, value, path)).toList();
    }

    /** Validates one alternative of allOf, anyOf, oneOf or not. Its errors count even if the value is unchanged. */
    private static Result validateAlternative(Schema alternative, JsonNode value, FieldPath path) {
        KeywordValidator validator = new KeywordValidator();
        validator.checkValue(new Correlation(alternative, value, null), path);
        return new Result(validator.failures, validator.checksMade);
    }

    private static long countValid(List<Result> results) {
        return results.stream().filter(Result::isValid).count();
    }

    /** The first valid alternative. If all have failed, Kubernetes shows the errors of the first with the most checks. */
    private static Result closestMatch(List<Result> results) {
        Result closest = results.getFirst();
        for (Result result : results) {
            if (result.isValid()) {
                return result;
            }
            if (result.checksMade > closest.checksMade) {
                closest = result;
            }
        }
        return closest;
    }

    private void include(Result result) {
        failures.addAll(result.failures);
        checksMade += result.checksMade;
    }

    /** Reports only the first failure among maxLength, minLength and pattern. */
    private void checkString(SchemaNode schema, JsonNode value, FieldPath path) {
        String text = value.textValue();
        ValueRules rules = schema.rules();
        long length = rules.minLength() >= 0 || rules.maxLength() >= 0 ? text.codePointCount(0, text.length()) : 0;
        TextPattern pattern = rules.pattern();
        if (rules.maxLength() >= 0 && length > rules.maxLength()) {
            fail(Kind.TOO_LONG, path, "Too long: may not be more than " + rules.maxLength()
                    + (rules.maxLength() == 1 ? " byte" : " bytes"));
        } else if (length < rules.minLength()) {
            invalid(path, value, "should be at least " + rules.minLength() + " chars long");
        } else if (pattern != null && !pattern.isFoundIn(text)) {
            invalid(path, value, "should match '" + pattern + "'");
        }
        if (Formats.isKnown(schema.format())) {
            checksMade++;
            if (!Formats.matches(schema.format(), text)) {
                wrongType(path, schema.format(), text);
            }
        }
    }

    private void checkNumber(SchemaNode schema, JsonNode value, FieldPath path) {
        ValueRules rules = schema.rules();
        BigDecimal factor = effectiveLimit(rules.multipleOf(), value);
        if (factor != null && factor.signum() <= 0) {
            fail(Kind.INVALID, path,
                    "Invalid value: " + formatLimit(factor, value) + ": factor MultipleOf declared for "
                            + path + " must be positive: " + formatLimit(factor, value));
        } else if (factor != null && !isMultiple(value, factor)) {
            invalid(path, value, "should be a multiple of " + formatLimit(factor, value));
        }
        BigDecimal least = effectiveLimit(rules.minimum(), value);
        if (least != null && value.decimalValue().compareTo(least) < (rules.exclusiveMinimum() ? 1 : 0)) {
            invalid(path, value,
                    "should be greater than " + (rules.exclusiveMinimum() ? "" : "or equal to ")
                            + formatLimit(least, value));
        }
        BigDecimal most = effectiveLimit(rules.maximum(), value);
        if (most != null && value.decimalValue().compareTo(most) > (rules.exclusiveMaximum() ? -1 : 0)) {
            invalid(path, value,
                    "should be less than " + (rules.exclusiveMaximum() ? "" : "or equal to ")
                            + formatLimit(most, value));
        }
    }

    private static boolean isMultiple(JsonNode value, BigDecimal factor) {
        if (value.isIntegralNumber()) {
            return value.decimalValue().remainder(factor).signum() == 0;
        }
        double times = Math.abs(value.doubleValue() / factor.doubleValue());
        return times <= LARGEST_EXACT_INTEGER && Math.abs(times - Math.rint(times)) <= times * ROUNDING;
    }

    /** Kubernetes compares an integer with the limit's integral part, so 0 satisfies {@code minimum: 0.5}. */
    private static @Nullable BigDecimal effectiveLimit(@Nullable BigDecimal limit, JsonNode value) {
        return limit != null && value.isIntegralNumber() ? new BigDecimal(limit.toBigInteger()) : limit;
    }

    private static String formatLimit(BigDecimal limit, JsonNode value) {
        return value.isIntegralNumber() ? limit.toPlainString() : GoSyntax.plain(limit.doubleValue());
    }

    private void checkArray(SchemaNode schema, Correlation at, FieldPath path) {
        JsonNode array = at.value();
        SchemaNode items = schema.items();
        for (int i = 0; items != null && i < array.size(); i++) {
            checkValue(at.item(i, items), path.index(i));
        }
        ValueRules rules = schema.rules();
        checkSize(array.size(), rules.minItems(), rules.maxItems(), "items", path);
        if (rules.uniqueItems() && array.valueStream().distinct().count() < array.size()) {
            invalid(path, array, "shouldn't contain duplicates");
        }
    }

    private void checkObject(SchemaNode schema, Correlation at, FieldPath path) {
        JsonNode object = at.value();
        checkSize(object.size(), schema.rules().minProperties(), schema.rules().maxProperties(), "properties", path);
        // In the order of names, so that the same object always gets the same response.
        object.propertyStream().map(Map.Entry::getKey).sorted().forEach(name -> {
            SchemaNode inner = schema.declared(name);
            if (inner != null) {
                checkValue(at.field(name, inner), path.field(name));
            }
        });
        for (String name : schema.required()) {
            if (!object.has(name)) {
                fail(Kind.REQUIRED, path.field(name), "Required value");
            }
        }
    }

    /** Either bound may be -1. */
    private void checkSize(int size, long least, long most, String unit, FieldPath path) {
        if (size < least) {
            invalid(path, IntNode.valueOf(size), "should have at least " + least + " " + unit);
        }
        if (most >= 0 && size > most) {
            fail(Kind.TOO_MANY, path,
                    "Too many: " + size + ": must have at most " + most + (most == 1 ? " item" : " items"));
        }
    }

    private void checkEnum(List<JsonNode> allowed, JsonNode value, FieldPath path) {
        if (!allowed.isEmpty() && allowed.stream().noneMatch(candidate -> matches(candidate, value))) {
            fail(Kind.NOT_SUPPORTED, path, "Unsupported value: " + GoSyntax.badValue(value) + ": supported values: "
                    + allowed.stream().map(one -> GoSyntax.quote(one.isTextual() ? one.textValue() : one.toString()))
                            .collect(Collectors.joining(", ")));
        }
    }

    /** Kubernetes converts a number to the type of the candidate, so 1.5 matches 1. Null matches nothing. */
    private static boolean matches(JsonNode candidate, JsonNode value) {
        if (candidate.isNumber() && value.isNumber()) {
            return candidate.isIntegralNumber()
                    ? candidate.longValue() == value.longValue()
                    : candidate.doubleValue() == value.doubleValue();
        }
        return !value.isNull() && candidate.equals(value);
    }

    private void wrongType(FieldPath path, String wanted, String found) {
        fail(Kind.TYPE_INVALID, path,
                inBody(path, TextNode.valueOf(found), "must be of type " + wanted + ": " + GoSyntax.quote(found)));
    }

    private void invalid(FieldPath path, JsonNode value, String detail) {
        fail(Kind.INVALID, path, inBody(path, value, detail));
    }

    private static String inBody(FieldPath path, JsonNode value, String detail) {
        return "Invalid value: " + GoSyntax.badValue(value) + ": " + path + " in body " + detail;
    }

    private void junctorFailed(FieldPath path, String detail) {
        fail(Kind.INVALID, FieldPath.ROOT, "Invalid value: \"\": " + GoSyntax.quote(path.toString()) + " " + detail);
    }

    private void fail(Kind kind, FieldPath path, String message) {
        failures.add(new Failure(kind, path, message));
    }
}
