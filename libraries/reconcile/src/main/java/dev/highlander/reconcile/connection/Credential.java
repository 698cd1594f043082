package dev.highlander.reconcile.connection;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What a client shows to the API server, for a time.
 *
 * @param token a bearer token, if any
 * @param certificate a client certificate in PEM, if any; then there is a {@code key}, too
 * @param expiry when it must be fetched again
 */
record Credential(@Nullable String token, @Nullable String certificate, @Nullable String key, Instant expiry) {
    Credential {
        // The HTTP client's own complaint would quote the header.
        if (token != null && token.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new KubeconfigException(
                    "the kubeconfig's token has a line break or another character that a header cannot have");
        }
    }

    @Override
    public String toString() {
        return "Credential[expiry=" + expiry + "]";
    }
}
