package dev.highlander.bench;

import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.server.StoreKind;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that point a benchmark at existing stores instead of temporary ones. */
final class ExternalStores {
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
     * The given address for a kind of store; null if there is none.
     *
     * @throws ParameterException if the address is invalid
     */
    @Nullable
    StoreAddress address(StoreKind kind, Arguments arguments) {
        String text = text(kind);
        try {
            StoreAddress address = text == null ? null : StoreAddress.parse(text);
            kind.at(address);
            return address;
        } catch (IllegalArgumentException e) {
            throw arguments.usageError(kind.option() + ": " + e.getMessage());
        }
    }

    /**
     * Rejects an address for a store that will not be measured.
     *
     * @param chosen the ids of the selected stores
     * @throws ParameterException if an address is given for any other store
     */
    void checkAmong(List<String> chosen, Arguments arguments) {
        for (StoreKind kind : StoreKind.values()) {
            if (has(kind) && Arrays.stream(StoreKind.values())
                    .noneMatch(other -> other.option().equals(kind.option()) && chosen.contains(other.id()))) {
                throw arguments.usageError(kind.option() + ": " + kind.id() + " is not among --store "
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
