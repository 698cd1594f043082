package dev.highlander.reconcile.connection;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A credential for the API server, with its expiry.
 *
 * @param token a bearer token, if any
 * @param certificate a client certificate in PEM, if any; requires {@code key}
 * @param expiry when the credential must be refreshed
 */
record Credential(@Nullable String token, @Nullable String certificate, @Nullable String key, Instant expiry) {
    Credential {
        // The HTTP client's own error would quote the token.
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
