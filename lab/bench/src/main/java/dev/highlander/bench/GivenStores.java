package dev.highlander.bench;

import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.server.StoreKind;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that name somebody's stores in place of those that a benchmark would start. */
final class GivenStores {
    @Option(names = "--redis-uri", paramLabel = "URI", description = "Use this Redis instead of starting one: redis://…")
    @Nullable
    String redisUri;

    @Option(names = "--database-url", paramLabel = "URL", description = "Use this PostgreSQL database instead of starting one: postgres://…")
    @Nullable
    String databaseUrl;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Use the current context's cluster instead of starting an API server; leases go to the namespace \"default\".")
    @Nullable
    Path kubeconfig;

    /** Whether a store of this kind is given. */
    boolean has(StoreKind kind) {
        return text(kind) != null;
    }

    /**
     * The store of a kind that is given, if one is.
     *
     * @throws ParameterException if it is not the address of one
     */
    @Nullable
    StoreAddress address(StoreKind kind, Arguments arguments) {
        String text = text(kind);
        try {
            StoreAddress address = text == null ? null : StoreAddress.parse(text);
            kind.at(address);
            return address;
        } catch (IllegalArgumentException e) {
            throw arguments.wrong(kind.option() + ": " + e.getMessage());
        }
    }

    /**
     * Makes sure that nobody waits for figures of a store that is not measured.
     *
     * @param chosen the names of the kinds that are
     * @throws ParameterException if one is given that is not among them
     */
    void checkAmong(List<String> chosen, Arguments arguments) {
        for (StoreKind kind : StoreKind.values()) {
            if (has(kind) && Arrays.stream(StoreKind.values())
                    .noneMatch(other -> other.option().equals(kind.option()) && chosen.contains(other.id()))) {
                throw arguments.wrong(kind.option() + ": " + kind.id() + " is not among --store "
                        + String.join(",", chosen));
            }
        }
    }

    private @Nullable String text(StoreKind kind) {
        return switch (kind) {
            case REDIS -> redisUri;
            case POSTGRES -> databaseUrl;
            case KUBERNETES -> kubeconfig == null ? null : "kubernetes:" + kubeconfig;
            case SESSIONS -> kubeconfig == null ? null : "sessions+kubernetes:" + kubeconfig;
        };
    }
}
