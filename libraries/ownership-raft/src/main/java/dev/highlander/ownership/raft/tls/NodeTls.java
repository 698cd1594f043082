package dev.highlander.ownership.raft.tls;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.tls.ReloadingFiles;
import dev.highlander.tls.ReloadingTls;
import dev.highlander.tls.TlsMaterial;
import java.io.IOException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's mTLS certificate, private key and trusted CAs. Handshakes pick up changed files within a second. If the new
 * files are unreadable, or the key does not match the certificate, the previous ones stay in use and the error is
 * logged once.
 *
 * <p>Rejected peers are logged at most once a minute, with their address and the reason.
 */
public final class NodeTls {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
    /** The maximum length of peer-supplied text in a log line. */
    private static final int MAX_LOGGED_LENGTH = 200;

    static {
        NettyWithoutBouncyCastle.choose();
    }

    private final TimeSource time;
    private final ReloadingTls files;
    private final X509ExtendedTrustManager trust = new NodeTrustManager(this);
    // Both fields are guarded by this.
    private @Nullable Long lastLogged;
    private long suppressed;

    /**
     * Loads the TLS files.
     *
     * @throws IOException if a file is missing or invalid
     */
    public NodeTls(TlsFiles files, TimeSource time) throws IOException {
        this.time = time;
        this.files = new ReloadingTls(files.certificate(), files.key(), Optional.of(files.ca()), RELOAD_INTERVAL,
                time::nanos, new ReloadLog());
        ownCertificateProblem()
                .ifPresent(problem -> LOG.error("event=raft-certificate-invalid reason=\"{}\"", problem));
    }

    /** Why peers refuse this node's certificate, if the date is the cause. Their alert does not say. */
    private Optional<String> ownCertificateProblem() {
        X509Certificate own = certificate();
        try {
            own.checkValidity();
            return Optional.empty();
        } catch (CertificateExpiredException e) {
            return Optional.of("this node's certificate expired at " + own.getNotAfter().toInstant() + "; renew it");
        } catch (CertificateNotYetValidException e) {
            return Optional.of("this node's certificate is not valid before " + own.getNotBefore().toInstant()
                    + "; check the clocks");
        }
    }

    private static final class ReloadLog implements ReloadingFiles.Listener<TlsMaterial> {
        @Override
        public void reloaded(TlsMaterial material) {
            LOG.info("event=raft-certificate-read subject=\"{}\" until={}",
                    material.certificate().getSubjectX500Principal(), material.certificate().getNotAfter().toInstant());
        }

        @Override
        public void failed(TlsMaterial kept, IOException reason) {
            LOG.warn("event=raft-certificate-unreadable kept=\"{}\" reason=\"{}\"",
                    kept.certificate().getSubjectX500Principal(), reason.toString());
        }
    }

    /** Returns the TLS configuration for Ratis: mTLS with TLS 1.3. */
    public GrpcTlsConfig channels() {
        return GrpcTlsConfig.newBuilder().setMutualTls(true).setKeyManager(keys()).setTrustManager(trust)
                .setSslProvider(SslProvider.JDK).setProtocols("TLSv1.3").build();
    }

    /** Returns a customizer that makes the gRPC server log failed handshakes. */
    public GrpcServices.Customizer server() {
        return new ServerHandshakes(channels(), this);
    }

    /** Returns this node's current certificate. */
    public X509Certificate certificate() {
        return material().certificate();
    }

    /** Returns the contents of the TLS files, at most a second old. */
    TlsMaterial material() {
        return files.material();
    }

    X509ExtendedKeyManager keys() {
        return files.keyManager();
    }

    /** Logs a failed inbound or outbound handshake, subject to the rate limit. */
    synchronized void refused(String peer, Throwable failure) {
        if (lastLogged != null && time.since(lastLogged).compareTo(LOG_INTERVAL) < 0) {
            suppressed++;
            return;
        }
        String subject = "";
        String reason = failure.toString();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UntrustedPeerException untrusted) {
                subject = untrusted.subject();
            }
            reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        }
        LOG.warn("event=raft-peer-refused peer={} subject=\"{}\" reason=\"{}\" untold={}", peer, sanitize(subject),
                sanitize(reason) + ownCertificateProblem().map("; "::concat).orElse(""), suppressed);
        lastLogged = time.nanos();
        suppressed = 0;
    }

    /** Sanitizes and truncates peer-supplied text for the log. */
    private static String sanitize(String words) {
        String line = words.replaceAll("[\\p{Cntrl}\"]", "?");
        return line.length() <= MAX_LOGGED_LENGTH ? line : line.substring(0, MAX_LOGGED_LENGTH) + "…";
    }
}
