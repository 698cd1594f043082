package dev.highlander.app.operate;

import dev.highlander.app.cli.UserError;
import dev.highlander.console.model.WorkloadStatusView;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** The workloads that a command line names; all if {@code names} is empty. */
record WorkloadSelection(List<String> names, NamespaceOptions options) {
    /**
     * The one namespace to read through the API server.
     *
     * @param err receives a note if a list would otherwise pass for that of all namespaces
     * @throws UserError if the command line asks for several
     */
    String namespace(String ofContext, PrintWriter err) {
        String unnamed = options.explicit().orElse(ofContext);
        List<String> namespaces = names.stream()
                .map(name -> namespaceIn(name).orElse(unnamed))
                .distinct().toList();
        if (options.all || namespaces.size() > 1) {
            throw new UserError("without a console, a command covers one namespace; choose it with -n");
        }
        String namespace = namespaces.isEmpty() ? unnamed : namespaces.getFirst();
        if (!namespace.matches("[a-z0-9]([-a-z0-9]*[a-z0-9])?")) {
            throw new UserError("'" + namespace + "' is not a valid namespace; expected one such as billing");
        }
        if (names.isEmpty() && options.selected().isEmpty()) {
            err.println("highlander: no console can be reached, so this lists only the custom resources of namespace "
                    + namespace);
            err.flush();
        }
        return namespace;
    }

    /** The first namespace that the command line itself names. */
    Optional<String> explicitNamespace() {
        return names.stream().flatMap(name -> namespaceIn(name).stream()).findFirst().or(options::explicit);
    }

    boolean hasName(String workload) {
        return names.stream().anyMatch(name -> name.equals(workload) || name.endsWith("/" + workload));
    }

    private static Optional<String> namespaceIn(String name) {
        return name.contains("/") && WorkloadStatusView.Kind.ofPrefix(name).isEmpty()
                ? Optional.of(name.substring(0, name.indexOf('/')))
                : Optional.empty();
    }
}
