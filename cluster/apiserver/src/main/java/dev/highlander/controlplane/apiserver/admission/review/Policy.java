package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.expressions.MalformedExpressionException;
import dev.highlander.controlplane.apiserver.expressions.WriteExpression;
import dev.highlander.controlplane.apiserver.expressions.WriteExpression.NoValueException;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions.Result;
import dev.highlander.controlplane.apiserver.expressions.WriteFacts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A compiled {@code ValidatingAdmissionPolicy}.
 *
 * @param name its name
 * @param criteria its {@code matchConstraints}
 * @param conditions its {@code matchConditions}
 * @param failsClosed whether its {@code failurePolicy} is {@code Fail}
 * @param paramKind the {@code apiVersion} and {@code kind} of its parameters, or null
 * @param variables its variables, by name
 * @param validations its validations
 * @param notes its audit annotations, by key
 * @param fault the compilation error, or null; a stored policy has none
 */
record Policy(String name, MatchCriteria criteria, MatchConditions conditions, boolean failsClosed,
        @Nullable JsonNode paramKind,
        Map<String, WriteExpression> variables, List<Validation> validations, Map<String, WriteExpression> notes,
        @Nullable String fault) {
    /**
     * One entry of {@code spec.validations}.
     *
     * @param expression must evaluate to true
     * @param message the static failure message, or empty
     * @param made the {@code messageExpression}, or null
     * @param reason the Status reason of a failure
     */
    record Validation(WriteExpression expression, String message, @Nullable WriteExpression made, String reason) {}

    /**
     * A failed validation or an evaluation error.
     *
     * @param index the validation's index, or -1 for the policy as a whole
     * @param reason the Status reason
     * @param message the human-readable message
     */
    record Failure(int index, String reason, String message) {}

    private static final String INVALID = "Invalid";
    private static final int LONGEST_MESSAGE = 5 * 1024;

    static Policy read(ObjectNode policy) {
        JsonNode spec = policy.path("spec");
        String name = policy.path("metadata").path("name").asText();
        MatchCriteria criteria = MatchCriteria.ofPolicy(spec.path("matchConstraints"));
        boolean failsClosed = !spec.path("failurePolicy").asText().equals("Ignore");
        JsonNode paramKind = spec.path("paramKind").isObject() ? spec.path("paramKind") : null;
        try {
            WriteExpressions compiler = new WriteExpressions(paramKind != null);
            // Compile match conditions first: they cannot use variables.
            MatchConditions conditions = MatchConditions.compile(spec.path("matchConditions"), compiler);
            for (JsonNode variable : spec.path("variables")) {
                compiler.define(variable.path("name").asText(), variable.path("expression").asText());
            }
            List<Validation> validations = new ArrayList<>();
            spec.path("validations").forEach(given -> validations.add(validation(given, compiler)));
            Map<String, WriteExpression> notes = new LinkedHashMap<>();
            spec.path("auditAnnotations").forEach(given -> notes.put(given.path("key").asText(),
                    compiler.compile(given.path("valueExpression").asText(), Result.TEXT_OR_NULL)));
            return new Policy(name, criteria, conditions, failsClosed, paramKind, compiler.variables(),
                    List.copyOf(validations), notes, null);
        } catch (MalformedExpressionException e) {
            return new Policy(name, criteria, MatchConditions.NONE, failsClosed, paramKind, Map.of(), List.of(),
                    Map.of(),
                    e.getMessage());
        }
    }

    private static Validation validation(JsonNode given, WriteExpressions compiler) {
        String made = given.path("messageExpression").asText("");
        return new Validation(compiler.compile(given.path("expression").asText(), Result.BOOL),
                given.path("message").asText("").strip(), made.isEmpty() ? null : compiler.compile(made, Result.TEXT),
                given.path("reason").asText(INVALID));
    }

    /**
     * Evaluates the policy and returns all failures.
     *
     * @param facts the request, with this policy's parameters and variables
     * @param noted collects audit annotations by key
     */
    List<Failure> check(WriteFacts facts, Map<String, List<String>> noted) {
        List<Failure> failures = new ArrayList<>();
        try {
            if (!conditions.hold(facts)) {
                return failures;
            }
        } catch (MatchConditions.FailedException e) {
            fail(failures, -1, String.valueOf(e.getMessage()));
            return failures;
        }
        for (int i = 0; i < validations.size(); i++) {
            Validation validation = validations.get(i);
            try {
                if (!validation.expression.holds(facts)) {
                    failures.add(new Failure(i, validation.reason, message(validation, facts)));
                }
            } catch (NoValueException e) {
                fail(failures, i, String.valueOf(e.getMessage()));
            }
        }
        notes.forEach((key, expression) -> {
            try {
                String value = expression.text(facts);
                if (value != null && !value.isBlank()) {
                    noted.computeIfAbsent(key, _ -> new ArrayList<>()).add(value.strip());
                }
            } catch (NoValueException e) {
                fail(failures, -1, String.valueOf(e.getMessage()));
            }
        });
        return failures;
    }

    private void fail(List<Failure> failures, int index, String message) {
        if (failsClosed) {
            failures.add(new Failure(index, INVALID, message));
        }
    }

    /**
     * Evaluates the {@code messageExpression}, and falls back to the static message if it fails or its result is
     * unusable.
     */
    private static String message(Validation validation, WriteFacts facts) {
        if (validation.made != null) {
            try {
                String made = String.valueOf(validation.made.text(facts)).strip();
                if (!made.isEmpty() && made.length() <= LONGEST_MESSAGE && !made.contains("\n")) {
                    return made;
                }
            } catch (NoValueException e) {
                return written(validation);
            }
        }
        return written(validation);
    }

    private static String written(Validation validation) {
        return validation.message.isEmpty()
                ? "failed expression: " + validation.expression.source().strip()
                : validation.message;
    }
}
