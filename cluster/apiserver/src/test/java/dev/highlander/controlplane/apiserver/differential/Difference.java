package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** How two outcomes of one step differ, most severe first. */
enum Difference {
    /** The HTTP status. */
    VERDICT,
    /** The object that was stored. */
    OBJECT,
    /** Its managed fields. */
    OWNERS,
    /** The paths and types of the errors. */
    CAUSES,
    /** The values or the wording of the errors. */
    MESSAGES,
    /** The warnings. */
    WARNINGS,
    NONE;

    static Difference between(Outcome real, Outcome ours) {
        // Kubernetes answers 500 to an apply that does not fit the schema.
        if (real.status() != ours.status() && !(real.status() == 500 && ours.status() == 400)) {
            return VERDICT;
        }
        if (!real.object().equals(ours.object())) {
            return OBJECT;
        }
        if (!owners(real).equals(owners(ours))) {
            return OWNERS;
        }
        if (!pathsAndTypes(real).equals(pathsAndTypes(ours))) {
            return CAUSES;
        }
        if (!real.causes().equals(ours.causes()) || !sameMessage(real, ours)) {
            return MESSAGES;
        }
        // The HTTP client has read the header's UTF-8 as Latin-1.
        return warnings(new String(real.warnings().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
                .equals(warnings(ours.warnings())) ? NONE : WARNINGS;
    }

    /** Whether the two servers may now hold different objects, which makes later steps incomparable. */
    boolean diverges(Step step, Outcome real, Outcome ours) {
        return compareTo(OWNERS) <= 0 && (real.accepted() || ours.accepted()) && !step.query().contains("dryRun");
    }

    /** Go escapes {@code <} in the JSON that names an item of a set. */
    private static List<JsonNode> owners(Outcome outcome) {
        return outcome.owners().stream().<JsonNode>map(owner -> Json
                .readObject(owner.toString().replace("\\\\u003c", "<").getBytes(StandardCharsets.UTF_8))).toList();
    }

    /** Our message may append a reason. A 500 lists a random subset of the errors and is not compared. */
    private static boolean sameMessage(Outcome real, Outcome ours) {
        return real.status() == 500 || ours.message().equals(real.message())
                || ours.message().startsWith(real.message() + ": ");
    }

    private static List<String> pathsAndTypes(Outcome outcome) {
        return outcome.causes().stream().map(cause -> cause.substring(0, cause.indexOf('|', cause.indexOf('|') + 1)))
                .sorted().toList();
    }

    /** Kubernetes' order often is that of a Go map, which is random. */
    private static List<String> warnings(String header) {
        return Arrays.stream(header.split("(^|, )299 - ", -1)).sorted().toList();
    }
}
