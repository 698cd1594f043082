package dev.highlander.ownership.raft.tls;

import java.io.Serial;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Thrown when a peer's certificate fails validation. The exception carries the certificate's subject for logging. */
final class UntrustedPeerException extends CertificateException {
    @Serial
    private static final long serialVersionUID = 1;

    private final String subject;

    UntrustedPeerException(X509Certificate[] chain, Exception reason) {
        super(reason.getMessage(), reason);
        this.subject = chain.length == 0 ? "" : chain[0].getSubjectX500Principal().getName();
    }

    /** The certificate's subject, which is unverified input. */
    String subject() {
        return subject;
    }
}
