package dev.highlander.app.controller.admission;

import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.OwnKey;
import dev.highlander.tls.ReloadingFiles;
import dev.highlander.tls.ReloadingTls;
import dev.highlander.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where a controller's serving certificate comes from. Used by one thread at a time. */
sealed interface WebhookCertificate {
    /** The certificate to present now; the same instance until it changes. */
    KeyManager current() throws IOException;

    /** The CA that this controller must publish; empty if somebody else maintains the {@code caBundle}. */
    Optional<X509Certificate> authority();

    /** A certificate from an in-memory CA, so that no key is stored or shared. */
    final class Own implements WebhookCertificate {
        /** A twelfth of a certificate's life. */
        private static final Duration RENEWAL = Duration.ofDays(30);

        private final CertificateAuthority authority;
        private final String host;
        private final InstantSource clock;
        private @Nullable KeyManager current;
        private Instant due = Instant.MIN;

        /** The CA is named after its controller, so that the others can tell when to remove it. */
        Own(String controller, String host, InstantSource clock) throws IOException {
            this.authority = CertificateAuthority.create(controller, clock);
            this.host = host;
            this.clock = clock;
        }

        @Override
        public KeyManager current() throws IOException {
            if (current == null || clock.instant().isAfter(due)) {
                Credential own = authority.server(List.of(host));
                current = new OwnKey(own.key(), List.of(own.certificate()));
                due = clock.instant().plus(RENEWAL);
            }
            return current;
        }

        @Override
        public Optional<X509Certificate> authority() {
            return Optional.of(authority.certificate());
        }
    }

    /** A certificate from a mounted Secret, which cert-manager renews. */
    record Mounted(KeyManager current) implements WebhookCertificate {
        private static final Logger LOG = LoggerFactory.getLogger(WebhookCertificate.class);

        static Mounted read(Path folder) throws IOException {
            return new Mounted(new ReloadingTls(folder.resolve("tls.crt"), folder.resolve("tls.key"), Optional.empty(),
                    Duration.ZERO, () -> 0, new ReloadingFiles.Listener<TlsMaterial>() {
                        @Override
                        public void reloaded(TlsMaterial material) {
                            LOG.info("the webhook has a new certificate folder={}", folder);
                        }

                        @Override
                        public void failed(TlsMaterial kept, IOException reason) {
                            LOG.warn("the webhook keeps its old certificate error=\"{}\"", reason.getMessage());
                        }
                    }).keyManager());
        }

        @Override
        public Optional<X509Certificate> authority() {
            return Optional.empty();
        }
    }
}
