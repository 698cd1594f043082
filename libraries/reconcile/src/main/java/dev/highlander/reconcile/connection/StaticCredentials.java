package dev.highlander.reconcile.connection;

import io.fabric8.kubernetes.client.Config;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rereads the token and client certificate from a kubeconfig, so that renewed credentials need no restart. If the file
 * is unreadable or invalid, the last valid credentials stay in use. Not thread-safe.
 */
final class StaticCredentials implements Supplier<Credential> {
    /** How long what was read from a file is used, as in client-go. */
    static final Duration REREAD = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(StaticCredentials.class);

    private final Supplier<Optional<Config>> reread;
    private final InstantSource clock;
    private @Nullable Config unread;
    private @Nullable String token;
    private @Nullable ClientCertificate certificate;
    private String lastWarning = "";

    /**
     * Starts with an already loaded configuration.
     *
     * @param reread reloads the kubeconfig; empty if it no longer has the same server and context
     */
    StaticCredentials(Config first, Supplier<Optional<Config>> reread, InstantSource clock) {
        this.unread = first;
        this.reread = reread;
        this.clock = clock;
    }

    @Override
    public Credential get() {
        Instant now = clock.instant();
        String warning = "";
        try {
            Config first = unread;
            unread = null;
            if (first != null) {
                take(first);
            } else if (token != null || certificate != null) {
                Optional<Config> again = reread.get();
                if (again.isPresent()) {
                    take(again.get());
                }
            }
        } catch (IOException | KubeconfigException e) {
            warning = "event=kubeconfig-credentials-not-read reason=\"" + e.getMessage() + "\"";
        }
        if (warning.isEmpty() && certificate != null && certificate.expiresSoon(now)) {
            warning = "event=client-certificate-expiring expiry=" + certificate.expiry()
                    + " remedy=\"put a new one into the kubeconfig; no restart is needed\"";
        }
        if (!warning.isEmpty() && !warning.equals(lastWarning)) {
            LOG.warn("{}", warning);
        }
        lastWarning = warning;
        return certificate == null
                ? new Credential(token, null, null, now.plus(REREAD))
                : new Credential(token, certificate.chain(), certificate.key(), now.plus(REREAD));
    }

    private void take(Config config) throws IOException {
        String written = config.getAutoOAuthToken();
        if (written != null && !written.isEmpty()) {
            token = written.strip();
        }
        ClientCertificate read = ClientCertificate.of(config).orElse(null);
        if (read != null && !read.equals(certificate)) {
            if (certificate != null) {
                read.checkPair();
            }
            certificate = read;
        }
    }
}
