package dev.highlander.postgres;

import dev.highlander.tls.PemCertificates;
import dev.highlander.tls.PemKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.SslMode;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.WrappedFactory;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;

/**
 * Sets up TLS from PEM files that libpq accepts but the JDBC driver cannot read. The files are read for each
 * connection, so a renewed certificate needs no restart. The driver checks the host name.
 *
 * <p>The class is public only because the driver instantiates it by name ({@code sslfactory}).
 */
public final class PemSslFactory extends WrappedFactory {
    /** Protects a key store that never leaves memory. */
    private static final String IN_MEMORY = "unused";

    /**
     * Called by the JDBC driver.
     *
     * @param properties the connection's properties
     * @throws PSQLException naming the file that cannot be used
     */
    public PemSslFactory(Properties properties) throws PSQLException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys(properties), trust(properties), null);
            factory = context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new PSQLException("cannot use sslrootcert, sslcert or sslkey: " + e, PSQLState.CONNECTION_FAILURE, e);
        }
    }

    private static KeyManager[] keys(Properties properties) throws IOException, GeneralSecurityException {
        String keyFile = properties.getProperty("sslkey");
        if (keyFile == null) {
            return new KeyManager[0];
        }
        List<X509Certificate> chain = PemCertificates.read(Path.of(required(properties, "sslcert", "sslkey")));
        PrivateKey key = key(keyFile, chain.getFirst(), properties.getProperty("sslpassword"));
        KeyStore store = emptyStore();
        store.setKeyEntry("client", key, IN_MEMORY.toCharArray(), chain.toArray(X509Certificate[]::new));
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, IN_MEMORY.toCharArray());
        return managers.getKeyManagers();
    }

    private static PrivateKey key(String file, X509Certificate certificate, @Nullable String password)
            throws IOException {
        String text = Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
        if (password == null && PemKeys.needsPassword(text)) {
            throw new IOException(file + " is encrypted; give sslpassword");
        }
        PrivateKey key = PemKeys.parse(file, text, certificate.getPublicKey(), password);
        if (!PemKeys.belongsTo(key, certificate)) {
            throw new IOException(
                    file + " is not the " + certificate.getPublicKey().getAlgorithm() + " key of sslcert");
        }
        return key;
    }

    private static TrustManager[] trust(Properties properties)
            throws IOException, GeneralSecurityException, PSQLException {
        SslMode mode = SslMode.of(properties);
        if (!mode.verifyCertificate()) {
            return new TrustManager[]{new NonValidatingFactory.NonValidatingTM()};
        }
        String file = required(properties, "sslrootcert", "sslmode=" + mode.value);
        if (!file.equals(TlsSettings.SYSTEM)) {
            return new TrustManager[]{PemCertificates.trusting(PemCertificates.read(Path.of(file)))};
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init((KeyStore) null);
        return managers.getTrustManagers();
    }

    private static String required(Properties properties, String name, String by) throws IOException {
        String value = properties.getProperty(name);
        if (value == null) {
            throw new IOException(by + " needs " + name);
        }
        return value;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
