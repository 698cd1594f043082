package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.resources.document.NearestName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that choose between workloads of the same name. */
final class WorkloadChoice {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][-a-z0-9.]*(/[a-z0-9][-a-z0-9.]*)?");
    private static final int MAX_LISTED = 8;

    @Mixin
    NamespaceOptions namespace = new NamespaceOptions();

    @Option(names = "--kind", paramLabel = "KIND", description = "Its kind, where several have that name: ${COMPLETION-CANDIDATES}.")
    @Nullable
    Kind kind;

    /** The kinds, as the status API names them. */
    enum Kind {
        process, cronjob, service, persistent
    }

    /** The query parameters that select the workload. A namespace in the name wins over the context's. */
    Map<String, String> query(String name) {
        Map<String, String> query = new LinkedHashMap<>();
        (name.contains("/") ? namespace.explicit() : namespace.selected())
                .ifPresent(selected -> query.put("namespace", selected));
        if (WorkloadStatusView.Kind.ofPrefix(name).isPresent()) {
            namespace.selected().ifPresent(selected -> query.put("defaultNamespace", selected));
        }
        if (kind != null) {
            query.put("kind", kind.name());
        }
        return query;
    }

    /** Whether the options admit a workload of the console's list. A namespace in its name wins over the context's. */
    boolean includes(JsonNode workload, boolean namedWithNamespace) {
        return (namespace.includes(workload.path("namespace").asText())
                || (namedWithNamespace && namespace.explicit().isEmpty()))
                && (kind == null || kind.name().equals(workload.path("type").asText()));
    }

    /** The namespace that a name or the option gives. */
    Optional<String> namespaceOf(String name) {
        return name.contains("/") ? Optional.of(name.substring(0, name.indexOf('/'))) : namespace.selected();
    }

    /** Everything about the workload of that name. */
    JsonNode detail(ConsoleClient console, String name) throws IOException, InterruptedException {
        try {
            JsonNode detail = console.get("api/workloads/" + checked(name) + "/detail", query(name));
            // A workload called detail, in a namespace of this name, has the same path.
            if (!detail.has("timeline")) {
                throw new UserError("'" + name + "' is ambiguous here; write it as NAMESPACE/" + name);
            }
            return detail;
        } catch (ConsoleException e) {
            String error = String.valueOf(e.getMessage());
            if (error.endsWith("/detail") || error.startsWith("expected the name of a workload")) {
                throw new UserError(
                        "the controller is too old for this command; upgrade it, or use \"highlander workloads "
                                + name + " -o yaml\"");
            }
            throw e.code() == 404 ? unknown(console, name, error) : e;
        }
    }

    /** Validates a workload's name, and returns it. */
    static String checked(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new UserError(
                    "'" + name
                            + "' is not a valid workload name; expected one such as heartbeat, or default/heartbeat");
        }
        return name;
    }

    /** The error for an unknown workload, with a similar name as a suggestion. */
    static UserError unknown(ConsoleClient console, String name, String message)
            throws IOException, InterruptedException {
        List<String> known = new ArrayList<>();
        for (JsonNode each : console.get("api/workload-names", Map.of())) {
            known.add(each.asText());
        }
        String bare = name.substring(name.indexOf('/') + 1);
        if (known.contains(bare)) {
            return new UserError(message); // the message already lists the matches
        }
        return new UserError(message + NearestName.of(bare, known)
                .map(meant -> "; did you mean " + meant + "?")
                .orElse(known.isEmpty()
                        ? "; there are none"
                        : known.size() <= MAX_LISTED
                                ? "; there are " + String.join(", ", known)
                                : "; \"highlander workloads\" lists all " + known.size()));
    }
}
