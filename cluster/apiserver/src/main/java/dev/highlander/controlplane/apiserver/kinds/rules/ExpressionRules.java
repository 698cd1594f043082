package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.expressions.MalformedExpressionException;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions.Result;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates that the CEL expressions of webhooks and admission policies compile and have the required result types. */
final class ExpressionRules {
    private static final int MOST_CONDITIONS = 64;
    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final List<String> REASONS = List.of("Forbidden", "Invalid", "RequestEntityTooLarge",
            "Unauthorized");

    private ExpressionRules() {}

    /** Validates a webhook's {@code matchConditions}. */
    static void conditions(JsonNode webhook, FieldPath path, Problems problems) {
        ArrayNode conditions = Tree.list(webhook, "matchConditions");
        if (!conditions.isEmpty()) {
            conditions(conditions, path.field("matchConditions"), WriteExpressions.strict(false), problems);
        }
    }

    private static void conditions(ArrayNode conditions, FieldPath path, WriteExpressions compiler,
            Problems problems) {
        if (conditions.size() > MOST_CONDITIONS) {
            problems.tooMany(path, conditions.size(), MOST_CONDITIONS);
        }
        Set<String> names = new HashSet<>();
        for (int i = 0; i < conditions.size(); i++) {
            JsonNode condition = conditions.get(i);
            FieldPath at = path.index(i);
            if (Check.format(condition, "name", at, problems, NameFormats::qualifiedName)
                    && !names.add(Tree.text(condition, "name"))) {
                problems.duplicate(at.field("name"), condition.path("name"));
            }
            compile(condition, "expression", at, compiler, Result.BOOL, problems);
        }
    }

    /** Validates a policy's {@code paramKind} and all its expressions. */
    static void policy(ObjectNode spec, FieldPath path, Problems problems) {
        boolean parameters = spec.get("paramKind") instanceof ObjectNode;
        if (parameters) {
            Check.format(spec.path("paramKind"), "apiVersion", path.field("paramKind"), problems,
                    text -> NameFormats.dns1035Label(text.substring(text.indexOf('/') + 1)));
            Check.format(spec.path("paramKind"), "kind", path.field("paramKind"), problems,
                    text -> NameFormats.dns1035Label(text.toLowerCase(Locale.ROOT)));
        }
        WriteExpressions compiler = WriteExpressions.strict(parameters);
        conditions(Tree.list(spec, "matchConditions"), path.field("matchConditions"), compiler, problems);
        variables(Tree.list(spec, "variables"), path.field("variables"), compiler, problems);
        ArrayNode validations = Tree.list(spec, "validations");
        for (int i = 0; i < validations.size(); i++) {
            validation(validations.get(i), path.field("validations").index(i), compiler, problems);
        }
        ArrayNode notes = Tree.list(spec, "auditAnnotations");
        Set<String> keys = new HashSet<>();
        for (int i = 0; i < notes.size(); i++) {
            FieldPath at = path.field("auditAnnotations").index(i);
            if (Check.format(notes.get(i), "key", at, problems, NameFormats::qualifiedName)
                    && !keys.add(Tree.text(notes.get(i), "key"))) {
                problems.duplicate(at.field("key"), notes.get(i).path("key"));
            }
            compile(notes.get(i), "valueExpression", at, compiler, Result.TEXT_OR_NULL, problems);
        }
    }

    private static void variables(ArrayNode variables, FieldPath path, WriteExpressions compiler, Problems problems) {
        Set<String> names = new HashSet<>();
        for (int i = 0; i < variables.size(); i++) {
            FieldPath at = path.index(i);
            String name = Tree.text(variables.get(i), "name");
            String source = Tree.text(variables.get(i), "expression");
            if (name.isEmpty()) {
                problems.required(at.field("name"), "name is not specified");
            } else if (!IDENTIFIER.matcher(name).matches()) {
                problems.invalid(at.field("name"), name, "name is not a valid CEL identifier");
            } else if (!names.add(name)) {
                problems.duplicate(at.field("name"), variables.get(i).path("name"));
            }
            if (source.isBlank()) {
                problems.required(at.field("expression"), "expression is not specified");
                continue;
            }
            try {
                compiler.define(name, source);
            } catch (MalformedExpressionException e) {
                problems.invalid(at.field("expression"), source, e.getMessage());
            }
        }
    }

    private static void validation(JsonNode validation, FieldPath path, WriteExpressions compiler, Problems problems) {
        String message = Tree.text(validation, "message");
        compile(validation, "expression", path, compiler, Result.BOOL, problems);
        if (!Tree.text(validation, "messageExpression").isEmpty()) {
            compile(validation, "messageExpression", path, compiler, Result.TEXT, problems);
        }
        if (!message.isEmpty() && message.isBlank()) {
            problems.invalid(path.field("message"), message, "message must be non-empty if specified");
        } else if (message.strip().contains("\n")) {
            problems.invalid(path.field("message"), message, "message must not contain line breaks");
        }
        Check.oneOfIfGiven(validation, "reason", path, problems, REASONS);
    }

    private static void compile(JsonNode given, String field, FieldPath path, WriteExpressions compiler, Result result,
            Problems problems) {
        String source = Tree.text(given, field);
        if (source.isBlank()) {
            problems.required(path.field(field), field.equals("expression") ? "expression is not specified" : "");
            return;
        }
        try {
            compiler.compile(source, result);
        } catch (MalformedExpressionException e) {
            problems.invalid(path.field(field), source, e.getMessage());
        }
    }

    /** Validates a binding's {@code paramRef}. */
    static void parameters(ObjectNode reference, FieldPath path, Problems problems) {
        boolean name = !Tree.text(reference, "name").isEmpty();
        boolean selector = Tree.has(reference, "selector");
        if (name == selector) {
            if (name) {
                problems.forbidden(path.field("name"), "name and selector are mutually exclusive");
                problems.forbidden(path.field("selector"), "name and selector are mutually exclusive");
            } else {
                problems.required(path, "one of name or selector must be specified");
            }
        }
        Check.formatIfGiven(reference, "name", path, problems, NameFormats::pathSegment);
        if (selector) {
            SelectorRules.labelSelector(Tree.view(reference, "selector"), path.field("selector"), problems);
        }
        Check.oneOf(reference, "parameterNotFoundAction", path, problems, List.of("Allow", "Deny"));
    }
}
