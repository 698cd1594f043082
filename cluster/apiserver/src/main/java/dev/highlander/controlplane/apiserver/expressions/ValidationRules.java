package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The CEL validation rules of one CRD version, compiled on first use. Thread-safe. */
public final class ValidationRules {
    private final Schema schema;
    private final boolean any;
    private volatile @Nullable Node compiled;

    /**
     * The compiled rules of a schema node and its descendants.
     *
     * @param schema the schema node
     * @param rules its own rules
     * @param fields the properties that have rules at or below them
     * @param items the node for list items, or null
     * @param values the node for map values, or null
     */
    record Node(Schema schema, List<Rule> rules, Map<String, Node> fields, @Nullable Node items,
            @Nullable Node values) {}

    public ValidationRules(Schema schema) {
        this.schema = schema;
        this.any = has(schema);
    }

    /** Whether the schema has no rules. */
    public boolean isEmpty() {
        return !any;
    }

    /**
     * Reports every rule that does not compile or costs too much, and every default that breaks a rule.
     *
     * @param schema the compiled structural schema
     * @param path its path in the CRD
     */
    public static void check(Schema schema, FieldPath path, Problems problems) {
        check(schema, Set.of(), path, problems);
    }

    /** Checks a changed schema. The {@code stored} expressions stay valid even if Kubernetes would not compile them. */
    public static void check(Schema schema, Set<String> stored, FieldPath path, Problems problems) {
        if (has(schema)) {
            LargeStack.call(() -> {
                int before = problems.all().size();
                Node root = compile(schema, path, null, new RuleCompiler(schema, stored::contains, problems));
                if (problems.all().size() == before) {
                    checkDefaults(root, path, problems);
                    RuleCosts.check(root, path, problems);
                }
                return root;
            });
        }
    }

    private static void checkDefaults(Node node, FieldPath path, Problems problems) {
        JsonNode value = node.schema().defaultValue();
        if (value != null) {
            new RuleCheck(problems).checkDefault(node, value, path.field("default"));
        }
        node.fields().forEach((name, field) -> checkDefaults(field, path.field("properties").key(name), problems));
        if (node.items() != null) {
            checkDefaults(node.items(), path.field("items"), problems);
        }
    }

    /**
     * Reports every rule that an object breaks. The object must already match its schema.
     *
     * @param old the stored object, or null for a creation
     */
    public void validate(ObjectNode object, @Nullable ObjectNode old, Problems problems) {
        if (any) {
            new RuleCheck(problems).check(root(), object, old);
        }
    }

    private Node root() {
        Node root = compiled;
        if (root == null) {
            // Errors can be ignored here: CRD validation has already rejected invalid rules.
            root = LargeStack
                    .call(() -> compile(schema, FieldPath.ROOT, null,
                            new RuleCompiler(schema, _ -> true, new Problems())));
            compiled = root;
        }
        return root;
    }

    private static boolean has(Schema schema) {
        if (!schema.rules().expressions().isEmpty()) {
            return true;
        }
        Schema items = schema.items();
        Schema values = schema.values();
        return (items != null && has(items)) || (values != null && has(values))
                || schema.fields().entrySet().stream().anyMatch(field -> isOwn(schema, field) && has(field.getValue()));
    }

    /** Excludes {@code metadata}, whose schema is built in and does not come from the CRD. */
    private static boolean isOwn(Schema schema, Map.Entry<String, Schema> field) {
        return !(schema.embeddedObject() && field.getKey().equals("metadata"));
    }

    private static Node compile(Schema schema, FieldPath path, @Nullable FieldPath uncorrelatable,
            RuleCompiler compiler) {
        List<Rule> rules = compiler.compile(schema, path, uncorrelatable);
        Map<String, Node> fields = new LinkedHashMap<>();
        for (Map.Entry<String, Schema> field : schema.fields().entrySet()) {
            if (isOwn(schema, field) && has(field.getValue())) {
                FieldPath below = path.field("properties").key(field.getKey());
                fields.put(field.getKey(), compile(field.getValue(), below, uncorrelatable, compiler));
            }
        }
        Schema values = schema.values();
        Schema items = schema.items();
        FieldPath looseItems = uncorrelatable == null && schema.listType() != Schema.ListType.MAP
                ? path
                : uncorrelatable;
        return new Node(schema, rules, fields,
                items != null && has(items) ? compile(items, path.field("items"), looseItems, compiler) : null,
                values != null && has(values)
                        ? compile(values, path.field("additionalProperties"), uncorrelatable, compiler)
                        : null);
    }
}
