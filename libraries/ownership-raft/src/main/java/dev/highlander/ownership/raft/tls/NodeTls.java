package dev.highlander.ownership.raft.tls;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.tls.ReloadingTls;
import dev.highlander.tls.TlsMaterial;
import java.io.IOException;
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
 * A node's certificate, key and authorities, which follow their files: a handshake uses what the files say, at most a second late. Files that
 * can't be read, or are no pair, leave what was there before, and are told of once.
 *
 * <p>Who is refused is told once a minute at most, with the address and the reason.
 */
public final class NodeTls {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    private static final Duration TELL_EVERY = Duration.ofMinutes(1);
    /** Of a stranger's own words in the log. */
    private static final int LONGEST_WORDS = 200;

    static {
        NettyWithoutBouncyCastle.choose();
    }

    private final TimeSource time;
    private final ReloadingTls files;
    private final X509ExtendedTrustManager trust = new NodeTrust(this);
    // Guarded by this: both.
    private @Nullable Long told;
    private long untold;

    /**
     * Reads the files.
     *
     * @throws IOException if one is missing or damaged; says which and what was expected
     */
    public NodeTls(TlsFiles files, TimeSource time) throws IOException {
        this.time = time;
        this.files = new ReloadingTls(files.certificate(), files.key(), Optional.of(files.ca()), LOOK_EVERY,
                time::nanos, new ReloadLog());
    }

    private static final class ReloadLog implements ReloadingTls.Listener {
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

    /** How the node talks with the others, as Ratis wants to know it: both sides by certificates, TLS 1.3. */
    public GrpcTlsConfig channels() {
        return GrpcTlsConfig.newBuilder().setMutualTls(true).setKeyManager(keys()).setTrustManager(trust)
                .setSslProvider(SslProvider.JDK).setProtocols("TLSv1.3").build();
    }

    /** How the node's server is to be made, so that it tells whom it did not let in. */
    public GrpcServices.Customizer server() {
        return new ServerHandshakes(channels(), this);
    }

    /** This node's certificate as it is now. */
    public X509Certificate certificate() {
        return material().certificate();
    }

    /** What the files held at most a second ago. */
    TlsMaterial material() {
        return files.material();
    }

    X509ExtendedKeyManager keys() {
        return files.keyManager();
    }

    /** Tells of somebody who was not let in, or not talked to. */
    synchronized void refused(String peer, Throwable failure) {
        if (told != null && time.since(told).compareTo(TELL_EVERY) < 0) {
            untold++;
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
        LOG.warn("event=raft-peer-refused peer={} subject=\"{}\" reason=\"{}\" untold={}", peer, plain(subject),
                plain(reason), untold);
        told = time.nanos();
        untold = 0;
    }

    /** A stranger's words as part of a line. */
    private static String plain(String words) {
        String line = words.replaceAll("[\\p{Cntrl}\"]", "?");
        return line.length() <= LONGEST_WORDS ? line : line.substring(0, LONGEST_WORDS) + "…";
    }
}
