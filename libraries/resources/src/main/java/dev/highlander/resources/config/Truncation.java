package dev.highlander.resources.config;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Value;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Evidence that a config file is incomplete although it is valid, for example because it was truncated or a template
 * rendered an empty list. The controller deletes no workloads on the basis of such a file.
 *
 * @param problem the evidence, and what to write instead if the file is intended
 * @param entry the location of the workload in which the file ends, if it ends in one
 */
public record Truncation(Problem problem, Optional<Location> entry) {
    private static final String RUN_NOTHING = "to run no workloads, write `workloads: {}`";

    /** Returns the first evidence that a file is incomplete, if there is any. */
    static Optional<Truncation> in(String source, Optional<Value> document) {
        if (!(document.orElse(null) instanceof Value.Mapping top)) {
            return of(Location.of(source), "", "this file is empty; " + RUN_NOTHING);
        }
        Value.Member workloads = top.members().get("workloads");
        if (workloads == null) {
            return of(Location.of(source), "", "this file has no `workloads`; " + RUN_NOTHING);
        }
        if (!(workloads.value() instanceof Value.Mapping lists)) {
            return of(workloads.nameAt(), "workloads", "has no value, as if the file was cut off; " + RUN_NOTHING);
        }
        for (Map.Entry<String, Value.Member> list : lists.members().entrySet()) {
            if (list.getValue().value().isNull()) {
                return of(list.getValue().nameAt(), "workloads." + list.getKey(),
                        "has no value, as if the file was cut off; for none, write `" + list.getKey() + ": []`");
            }
        }
        return atEnd(top, "", Optional.empty());
    }

    private static Optional<Truncation> atEnd(Value value, String path, Optional<Location> entry) {
        return switch (value) {
            case Value.Mapping mapping -> mapping.members().entrySet().stream()
                    .max(Comparator.comparing(member -> member.getValue().nameAt(),
                            Comparator.comparingInt(Location::line).thenComparingInt(Location::column)))
                    .flatMap(last -> atEnd(last.getValue().value(),
                            path.isEmpty() ? last.getKey() : path + "." + last.getKey(), entry));
            case Value.Sequence list -> list.items().isEmpty()
                    ? Optional.empty()
                    : atEnd(list.items().getLast(), path + "[" + (list.items().size() - 1) + "]",
                            entry.or(() -> Optional.of(list.items().getLast().at())));
            case Value.Scalar scalar -> scalar.isNull() && scalar.text().isEmpty()
                    ? Optional.of(new Truncation(Problem.missing(scalar.at(), path,
                            "the file ends here without a value, as if it was cut off; give one, or remove the line"),
                            entry))
                    : Optional.empty();
        };
    }

    private static Optional<Truncation> of(Location at, String path, String message) {
        return Optional.of(new Truncation(Problem.missing(at, path, message), Optional.empty()));
    }
}
