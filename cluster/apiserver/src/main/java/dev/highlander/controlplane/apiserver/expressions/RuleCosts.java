package dev.highlander.controlplane.apiserver.expressions;

import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Rejects rules whose estimated cost exceeds Kubernetes' limits, each alone or all of a schema together. */
final class RuleCosts {
    private static final double RULE_LIMIT = 10_000_000;
    private static final double SCHEMA_LIMIT = 100_000_000;
    private static final int NAMED_CONTRIBUTORS = 4;
    private static final double UNBOUNDED = -1;

    private final Problems problems;
    private final List<Cost> costs = new ArrayList<>();

    private record Cost(FieldPath path, double cost) {}

    private RuleCosts(Problems problems) {
        this.problems = problems;
    }

    static void check(ValidationRules.Node root, FieldPath path, Problems problems) {
        RuleCosts all = new RuleCosts(problems);
        all.visit(root, path, 1);
        double total = all.costs.stream().mapToDouble(Cost::cost).sum();
        if (total > SCHEMA_LIMIT) {
            all.costs.stream().filter(cost -> cost.cost >= SCHEMA_LIMIT / 100)
                    .sorted(Comparator.comparingDouble(Cost::cost).reversed()).limit(NAMED_CONTRIBUTORS)
                    .forEach(cost -> problems.forbidden(cost.path,
                            "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema"));
            problems.forbidden(path,
                    exceeds("x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema",
                            total / SCHEMA_LIMIT));
        }
    }

    /** {@code occurrences} is how many such values one object can hold. */
    private void visit(ValidationRules.Node node, FieldPath path, double occurrences) {
        Schema schema = node.schema();
        double times = occurrences == UNBOUNDED ? ValueSizes.mostInRequest(schema) : occurrences;
        for (int i = 0; i < node.rules().size(); i++) {
            Rule rule = node.rules().get(i);
            FieldPath at = path.field("x-kubernetes-validations").index(i);
            add(at, "rule", CostEstimate.of(rule.condition(), schema) * times);
            if (rule.messageExpression() != null) {
                add(at, "messageExpression", CostEstimate.of(rule.messageExpression(), schema));
            }
        }
        node.fields().forEach((name, field) -> visit(field, path.field("properties").key(name), occurrences));
        if (node.items() != null) {
            visit(node.items(), path.field("items"), times(occurrences, schema.rules().maxItems()));
        }
        if (node.values() != null) {
            visit(node.values(), path.field("additionalProperties"),
                    times(occurrences, schema.rules().maxProperties()));
        }
    }

    private static double times(double occurrences, long limit) {
        return occurrences == UNBOUNDED || limit < 0 ? UNBOUNDED : occurrences * limit;
    }

    private void add(FieldPath rule, String field, double cost) {
        costs.add(new Cost(rule.field(field), cost));
        if (cost > RULE_LIMIT) {
            problems.forbidden(rule.field(field), exceeds("estimated " + field + " cost", cost / RULE_LIMIT));
        }
    }

    private static String exceeds(String what, double factor) {
        String shown = factor > 100
                ? "more than 100"
                : String.format(Locale.ROOT, factor < 1.5 ? "%f" : "%.1f", factor);
        return what + " exceeds budget by factor of " + shown + "x (try simplifying the rule, or adding maxItems, "
                + "maxProperties, and maxLength where arrays, maps, and strings are declared)";
    }
}
