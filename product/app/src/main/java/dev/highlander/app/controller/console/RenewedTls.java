package dev.highlander.app.controller.console;

import dev.highlander.tls.ReloadingFiles;
import dev.highlander.tls.ReloadingTls;
import dev.highlander.tls.TlsMaterial;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's TLS context that reloads its files when they change, as when cert-manager renews a mounted Secret.
 *
 * <p>Each handshake checks the files, which takes some microseconds. If they cannot be read, that is logged once, and
 * the last good certificate stays in use.
 */
final class RenewedTls {
    private static final Logger LOG = LoggerFactory.getLogger(RenewedTls.class);
    /** The lifetime of a TLS session. It limits how long a client that is no longer trusted can resume one. */
    private static final int SESSION_SECONDS = 300;

    private RenewedTls() {}

    /**
     * Reads the files.
     *
     * @param folder has {@code tls.crt}, with the whole chain, and {@code tls.key}
     * @param clientCa the CAs for client certificates; if empty, none is requested
     * @throws IOException if a file can't be used; the message names it
     */
    static SSLContext open(Path folder, Optional<Path> clientCa) throws IOException {
        Path certificate = folder.resolve("tls.crt");
        ReloadingTls tls;
        try {
            tls = new ReloadingTls(certificate, folder.resolve("tls.key"), clientCa, Duration.ZERO, () -> 0,
                    new ReloadLog(certificate));
        } catch (FileSystemException e) {
            throw new IOException("`" + e.getFile() + "` cannot be read", e);
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[]{tls.keyManager()}, new TrustManager[]{new Clients(tls)}, null);
            context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private record ReloadLog(Path certificate) implements ReloadingFiles.Listener<TlsMaterial> {
        @Override
        public void reloaded(TlsMaterial material) {
            LOG.info("event=certificate-read file=\"{}\"", certificate);
        }

        @Override
        public void failed(TlsMaterial kept, IOException reason) {
            LOG.warn("event=certificate-not-read file=\"{}\"; still serving the previous certificate", certificate,
                    reason);
        }
    }

    /** Accepts client certificates that one of the current CAs has signed. */
    private static final class Clients extends X509ExtendedTrustManager {
        private final ReloadingTls tls;

        Clients(ReloadingTls tls) {
            this.tls = tls;
        }

        private X509ExtendedTrustManager judge() {
            return tls.material().trust();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            judge().checkClientTrusted(chain, type, engine);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            judge().checkClientTrusted(chain, type, socket);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            judge().checkClientTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw new CertificateException("this trust manager verifies only client certificates");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw new CertificateException("this trust manager verifies only client certificates");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this trust manager verifies only client certificates");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return judge().getAcceptedIssuers();
        }
    }
}
