package dev.highlander.controlplane.apiserver.http;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Per-connection state: the client's identity, verified until its certificate expires, and whether a request is in progress. */
final class ConnectionState {
    /** The name of the connection attribute that holds this state. */
    static final String KEY = ConnectionState.class.getName();

    private final Exchange.Peer peer;
    private final @Nullable String certificateProblem;
    private volatile boolean busy;
    private volatile long bytesTaken;

    ConnectionState(Exchange.Peer peer, @Nullable String certificateProblem) {
        this.peer = peer;
        this.certificateProblem = certificateProblem;
    }

    Exchange.Peer peer() {
        return peer;
    }

    @Nullable
    String certificateProblem() {
        return certificateProblem;
    }

    /** Asks the JDK, so that the answer agrees with its verification of the chain. */
    boolean hasExpiredCertificate() {
        X509Certificate certificate = peer.certificate();
        if (certificate == null) {
            return false;
        }
        try {
            certificate.checkValidity();
            return false;
        } catch (CertificateException _) {
            return true;
        }
    }

    /** Records the start of a request. */
    void enter() {
        busy = true;
    }

    /** Records the end of a request, and the connection's total received bytes at that point. */
    void leave(long bytes) {
        bytesTaken = bytes;
        busy = false;
    }

    /**
     * Where the headers that the client is partway through begin, given the connection's total received bytes. Empty if
     * it is sending none.
     */
    OptionalLong incompleteHeadersOffset(long bytes) {
        long taken = bytesTaken;
        return !busy && bytes > taken ? OptionalLong.of(taken) : OptionalLong.empty();
    }
}
