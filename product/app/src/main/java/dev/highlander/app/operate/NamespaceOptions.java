package dev.highlander.app.operate;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The namespace of the workloads that a command is about. */
final class NamespaceOptions {
    @Option(names = {"-n",
        "--namespace"}, paramLabel = "NAME", description = "Only this namespace. Default: all; as a kubectl plugin, the context's.")
    @Nullable
    String given;

    @Option(names = {"-A",
        "--all-namespaces"}, description = "All namespaces, whatever --namespace or the context says.")
    boolean all;

    private Optional<String> ofContext = Optional.empty();

    void defaultTo(Optional<String> namespace) {
        ofContext = namespace;
    }

    /** The one that the command line names. */
    Optional<String> explicit() {
        return Optional.ofNullable(given).filter(_ -> !all);
    }

    /** Empty for all. */
    Optional<String> selected() {
        return explicit().or(() -> ofContext).filter(_ -> !all);
    }

    boolean includes(String namespace) {
        return selected().map(namespace::equals).orElse(true);
    }

    /** The message for an empty list, which names the namespace. */
    Optional<String> noneIn(String what) {
        return selected().map(namespace -> "no " + what + " in namespace " + namespace + "; -A lists all namespaces");
    }
}
