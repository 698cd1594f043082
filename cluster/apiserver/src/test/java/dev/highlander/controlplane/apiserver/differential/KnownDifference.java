package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.differential.Step.Action;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The differences for custom resources that docs/reference/differences.md lists. */
enum KnownDifference {
    /** Kubernetes fails with a 500, or reports a conflict in terms of the {@code Scale}. */
    APPLY_TO_SCALE,
    /** Kubernetes splits or moves the ownership of the replicas in some writes to the scale. */
    OWNER_OF_REPLICAS,
    /** A rule compares or concatenates sets of objects, on which Kubernetes panics. */
    SET_OF_OBJECTS_IN_RULE,
    /** A rule compares objects with invalid values, and Kubernetes visits their fields in random order. */
    INVALID_VALUE_IN_RULE,
    /** The details in an error of Go's address or time parser. */
    GO_PARSER_MESSAGE,
    /** The default of the status is stored with a new object, and so outlives a change of the schema. */
    STORED_STATUS_DEFAULT,
    /** An ill-typed apply to the status of a missing object gets 400 before 404. */
    ILL_TYPED_AND_MISSING,
    /** Both reject a CRD, but stop at different errors, or Kubernetes prints a Go struct. */
    ERRORS_OF_REJECTED_CRD,
    /** The message for a malformed embedded resource, in which Kubernetes may print the whole patched object. */
    MALFORMED_EMBEDDED_RESOURCE,
    UNEXPLAINED;

    private static final Pattern COMPARISON = Pattern.compile("==|must be unique| in self|oldSelf \\+ self|needs a");
    private static final Pattern INVALID_VALUE = Pattern.compile("invalid data|Invalid (date|duration|byte)");

    static KnownDifference of(Step step, Difference difference, Outcome real, Outcome ours) {
        return Arrays.stream(values()).filter(known -> known.explains(step, difference, real, ours)).findFirst()
                .orElseThrow();
    }

    private boolean explains(Step step, Difference difference, Outcome real, Outcome ours) {
        String theirs = String.join("\n", real.causes());
        return switch (this) {
            case APPLY_TO_SCALE -> step.action() == Action.APPLY && step.subresource().equals("/scale")
                    && (real.status() == 500 || real.status() == 409);
            case OWNER_OF_REPLICAS -> difference == Difference.OWNERS
                    && ownersWithoutReplicas(real).equals(ownersWithoutReplicas(ours));
            case SET_OF_OBJECTS_IN_RULE -> theirs.contains("hash of unhashable type");
            case INVALID_VALUE_IN_RULE -> difference == Difference.MESSAGES
                    && Stream.of(real, ours).flatMap(outcome -> outcome.causes().stream())
                            .filter(cause -> !real.causes().contains(cause) || !ours.causes().contains(cause))
                            .allMatch(COMPARISON.asPredicate())
                    && INVALID_VALUE.matcher(theirs + ours.causes()).find();
            case GO_PARSER_MESSAGE -> difference == Difference.MESSAGES && real.causes().stream()
                    .filter(cause -> !ours.causes().contains(cause))
                    .allMatch(cause -> cause.contains("ParseAddr(") || cause.contains("parsing time"))
                    && !theirs.isEmpty();
            case STORED_STATUS_DEFAULT -> difference == Difference.OBJECT && step.action() == Action.GET
                    && real.object().equals(ours.object().<ObjectNode>deepCopy().without("status"));
            case ILL_TYPED_AND_MISSING -> real.status() == 404 && ours.message().contains("typed patch object");
            case ERRORS_OF_REJECTED_CRD -> step.action() == Action.DEFINE && difference != Difference.VERDICT;
            case MALFORMED_EMBEDDED_RESOURCE -> difference == Difference.MESSAGES
                    && (theirs.startsWith("patch|") || real.message().matches(".*\\.(kind|metadata): Invalid value.*"));
            case UNEXPLAINED -> true;
        };
    }

    private static List<JsonNode> ownersWithoutReplicas(Outcome outcome) {
        List<JsonNode> owners = new ArrayList<>();
        for (JsonNode owner : outcome.owners()) {
            ObjectNode copy = owner.deepCopy();
            ObjectNode fields = copy.withObject("/fieldsV1");
            // A member without children is written as {}, and with them as ".".
            if (fields.withObject("/f:spec").<ObjectNode>without(List.of("f:replicas", ".")).isEmpty()) {
                fields.remove("f:spec");
            }
            if (!fields.isEmpty()) {
                owners.add(copy);
            }
        }
        return owners;
    }
}
