package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates a custom resource in Kubernetes' order: OpenAPI keywords, embedded resources, then sets and map lists. CEL rules are
 * evaluated elsewhere; if the schema has any and the object is too broken for them to run, that is reported here.
 *
 * <p>An update is ratcheted. Keywords ignore unchanged values, and no list is checked for duplicates if the old object had any.
 */
final class CustomValidator {
    private static final String RULES_SKIPPED = "Invalid value: null: some validation rules were not checked because the "
            + "object was invalid; correct the existing errors to complete validation";
    private static final String STATUS = "status";

    /** A check of one list or object. */
    private interface Check {
        void check(SchemaNode schema, JsonNode value, FieldPath path, Problems problems);
    }

    private CustomValidator() {}

    /** {@code old} is null for a new object. */
    static void validate(SchemaNode schema, ObjectNode object, @Nullable ObjectNode old, Problems problems) {
        KeywordValidator.validate(new Correlation(schema, object, old), FieldPath.ROOT, problems);
        walk(EmbeddedObjects::check, schema, object, FieldPath.ROOT, problems);
        finish(schema, object, old, problems);
    }

    /** Validates a status update against only the status schema's keywords.  */
    static void validateStatus(SchemaNode schema, ObjectNode object, ObjectNode old, Problems problems) {
        SchemaNode status = schema.known(STATUS);
        if (status != null && object.has(STATUS)) {
            KeywordValidator.validate(new Correlation(status, object.get(STATUS), old.get(STATUS)),
                    FieldPath.of(STATUS), problems);
        }
        finish(schema, object, old, problems);
    }

    /**
     * Validates a default value: its embedded resources, and then its keywords if those are valid. Duplicates are not
     * checked.
     */
    static void validateDefault(SchemaNode schema, JsonNode value, FieldPath path, Problems problems) {
        int before = problems.all().size();
        walk(EmbeddedObjects::check, schema, value, path, problems);
        if (problems.all().size() == before) {
            KeywordValidator.validate(new Correlation(schema, value, null), path, problems);
        }
    }

    static boolean blocksRules(FieldProblem problem) {
        return switch (problem.kind()) {
            case NOT_SUPPORTED, REQUIRED, TOO_LONG, TOO_MANY, TYPE_INVALID -> true;
            case INVALID, DUPLICATE, FORBIDDEN, NOT_FOUND -> false;
        };
    }

    private static void finish(SchemaNode schema, ObjectNode object, @Nullable ObjectNode old, Problems problems) {
        List<FieldProblem> duplicates = duplicates(schema, object);
        if (!duplicates.isEmpty() && (old == null || duplicates(schema, old).isEmpty())) {
            duplicates
                    .forEach(problem -> problems.add(problem.kind(), FieldPath.of(problem.field()), problem.message()));
        }
        if (Validator.blocksRules(problems) && hasRules(schema)) {
            problems.add(FieldProblem.Kind.INVALID, FieldPath.of("<nil>"), RULES_SKIPPED);
        }
    }

    private static List<FieldProblem> duplicates(SchemaNode schema, ObjectNode object) {
        Problems found = new Problems();
        walk(ListRules::check, schema, object, FieldPath.ROOT, found);
        return found.all();
    }

    private static void walk(Check check, @Nullable SchemaNode schema, JsonNode value, FieldPath path,
            Problems problems) {
        if (schema == null || !schema.custom() || !value.isContainerNode()) {
            return;
        }
        check.check(schema, value, path, problems);
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String name = entry.getKey();
            walk(check, schema.child(name), entry.getValue(),
                    schema.known(name) != null ? path.field(name) : path.key(name), problems);
        }
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            walk(check, schema.items(), value.get(i), path.index(i), problems);
        }
    }

    private static boolean hasRules(@Nullable SchemaNode schema) {
        return schema != null && schema.custom()
                && (!schema.rules().expressions().isEmpty() || hasRules(schema.items()) || hasRules(schema.values())
                        || schema.body().fields().values().stream().anyMatch(CustomValidator::hasRules));
    }
}
