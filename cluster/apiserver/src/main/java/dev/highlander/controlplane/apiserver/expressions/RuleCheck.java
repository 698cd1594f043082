package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.cel.runtime.CelVariableResolver;
import dev.highlander.controlplane.apiserver.schema.Correlation;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.FieldProblem;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates all CEL validation rules on one object.
 *
 * <p>A failure on an unchanged value is ratcheted to a warning, except for transition rules and evaluation errors. A
 * value with no correlated old value counts as unchanged if its nearest correlated ancestor is.
 */
final class RuleCheck {
    private static final int MAX_MESSAGE = 5 * 1024;
    private static final String OUT_OF_BUDGET = "validation failed due to running out of cost budget, no further validation "
            + "rules will be run";

    private final Problems problems;
    private final CostBudget budget = new CostBudget();

    RuleCheck(Problems problems) {
        this.problems = problems;
    }

    void check(ValidationRules.Node root, ObjectNode object, @Nullable ObjectNode old) {
        Correlation whole = new Correlation(root.schema(), object, old);
        value(root, whole, whole, FieldPath.ROOT);
    }

    /** A default value must pass the rules both as an unchanged value and as a new one. */
    void checkDefault(ValidationRules.Node node, JsonNode value, FieldPath path) {
        Correlation fresh = new Correlation(node.schema(), value, null);
        int before = problems.all().size();
        value(node, new Correlation(node.schema(), value, value), null, path);
        if (problems.all().size() == before) {
            value(node, fresh, null, path);
        }
    }

    /** {@code parent} is the nearest ancestor with a correlated old value, or null if ratcheting is off. */
    private void value(ValidationRules.Node node, Correlation at, @Nullable Correlation parent, FieldPath path) {
        JsonNode value = at.value();
        if (value.isNull() || value.isMissingNode() || budget.isExhausted()) {
            return;
        }
        Correlation nearest = parent != null && at.old() != null ? at : parent;
        rules(node, at, nearest, path);
        node.fields().forEach((name, field) -> value(field, at.field(name, field.schema()), nearest, path.field(name)));
        ValidationRules.Node items = node.items();
        for (int i = 0; items != null && value.isArray() && i < value.size(); i++) {
            value(items, at.item(i, items.schema()), nearest, path.index(i));
        }
        ValidationRules.Node values = node.values();
        if (values != null) {
            value.fieldNames()
                    .forEachRemaining(key -> value(values, at.field(key, values.schema()), nearest, path.key(key)));
        }
    }

    private void rules(ValidationRules.Node node, Correlation at, @Nullable Correlation nearest, FieldPath path) {
        JsonNode old = at.old() == null || at.old().isNull() ? null : at.old();
        Map<String, Object> converted = new HashMap<>();
        for (Rule rule : node.rules()) {
            if (rule.needsOld() && old == null) {
                continue;
            }
            CelVariableResolver variables = name -> {
                boolean self = name.equals(Environment.SELF);
                JsonNode source = self ? at.value() : old;
                if (!self && !name.equals(Environment.OLD_SELF)) {
                    return Optional.empty();
                }
                Optional<Object> value = Optional.ofNullable(source)
                        .map(given -> converted.computeIfAbsent(name, _ -> TypedValues.of(given, node.schema())));
                return !self && rule.optionalOld() ? Optional.of(value) : value;
            };
            rule(rule, node.schema(), variables, path, nearest);
            if (budget.isExhausted()) {
                report(problems, FieldProblem.Kind.INVALID, path, node.schema(), OUT_OF_BUDGET);
                return;
            }
        }
    }

    private void rule(Rule rule, Schema schema, CelVariableResolver variables, FieldPath path,
            @Nullable Correlation nearest) {
        budget.beginRule();
        try {
            if (Boolean.TRUE.equals(rule.condition().evaluate(variables, budget))) {
                return;
            }
        } catch (Expression.FailedException e) {
            if (!budget.isExhausted()) {
                report(problems, FieldProblem.Kind.INVALID, path, schema, rule.failure(String.valueOf(e.getMessage())));
            }
            return;
        }
        String words = message(rule, variables);
        if (budget.isExhausted()) {
            return;
        }
        FieldPath below = FieldPath.ROOT;
        for (Rule.Step step : rule.at()) {
            below = step.key() ? below.key(step.name()) : below.field(step.name());
        }
        // Kubernetes appends the steps as one name, so a leading key gets a dot too: spec.map.[key].
        FieldPath at = rule.at().isEmpty() ? path : path.field(below.toString());
        if (!rule.condition().usesOld() && nearest != null && nearest.isUnchanged()) {
            Problems ratcheted = new Problems();
            report(ratcheted, rule.kind(), at, schema, words);
            problems.warn(ratcheted.all().getFirst().line());
        } else {
            report(problems, rule.kind(), at, schema, words);
        }
    }

    /**
     * Evaluates the {@code messageExpression}, and falls back to the static message if it fails or its result is
     * unusable.
     */
    private String message(Rule rule, CelVariableResolver variables) {
        Expression expression = rule.messageExpression();
        if (expression != null) {
            try {
                String made = String.valueOf(expression.evaluate(variables, budget)).strip();
                if (!made.isEmpty() && made.length() <= MAX_MESSAGE && !made.contains("\n")) {
                    return made;
                }
            } catch (Expression.FailedException e) {
                return rule.words();
            }
        }
        return rule.words();
    }

    private static void report(Problems problems, FieldProblem.Kind kind, FieldPath path, Schema schema, String words) {
        FieldPath shown = path.toString().isEmpty() ? FieldPath.of("<nil>") : path;
        TextNode type = TextNode.valueOf(schema.type().word());
        switch (kind) {
            case REQUIRED -> problems.required(shown, words);
            case FORBIDDEN -> problems.forbidden(shown, words);
            case DUPLICATE -> problems.duplicate(shown, type);
            default -> problems.invalid(shown, type, words);
        }
    }
}
