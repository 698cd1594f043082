package dev.highlander.reconcile.connection;

import io.fabric8.kubernetes.client.OAuthTokenProvider;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A user's current credential, fetched again when it expires or the API server rejects it. Thread-safe. */
final class Credentials implements OAuthTokenProvider {
    /** The minimum time between fetches, so that a burst of requests does not rerun a failing plugin for each. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Supplier<Credential> source;
    private final InstantSource clock;

    private volatile Credential current;
    private volatile boolean rejected;
    // Guarded by this.
    private Instant fetchedAt;
    private @Nullable KubeconfigException failure;

    /**
     * Fetches the initial credential.
     *
     * @throws KubeconfigException if that fails
     */
    Credentials(Supplier<Credential> source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
        this.current = source.get();
        this.fetchedAt = clock.instant();
    }

    @Override
    public @Nullable String getToken() {
        return get().token();
    }

    /**
     * The credential to use now.
     *
     * @throws KubeconfigException if it cannot be fetched: a request must fail rather than be sent anonymously
     */
    synchronized Credential get() {
        Instant now = clock.instant();
        boolean due = rejected || !now.isBefore(current.expiry());
        if (due && Duration.between(fetchedAt, now).abs().compareTo(RETRY) >= 0) {
            try {
                current = source.get();
                rejected = false;
                failure = null;
            } catch (KubeconfigException e) {
                failure = e;
            }
            fetchedAt = clock.instant();
        }
        if (failure != null) {
            throw new KubeconfigException(String.valueOf(failure.getMessage()));
        }
        return current;
    }

    /** Returns the most recently fetched credential. Never blocks. */
    Credential last() {
        return current;
    }

    /** Records a 401 response to a request with this {@code Authorization} header. Never blocks. */
    void rejected(@Nullable String authorization) {
        if (authorization == null || authorization.equals("Bearer " + current.token())) {
            rejected = true;
        }
    }
}
