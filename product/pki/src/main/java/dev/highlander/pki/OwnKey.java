package dev.highlander.pki;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that presents one certificate chain in TLS handshakes, unless the peer's list of accepted CAs excludes
 * its issuers.
 *
 * <p>It avoids a {@code KeyStore}, whose encrypting and decrypting of the key takes longer than all other key handling
 * at startup.
 */
@NullMarked
public final class OwnKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    private final PrivateKey key;
    private final X509Certificate[] chain;

    /**
     * Uses the given key and chain.
     *
     * @param key the private key of the first certificate
     * @param chain the leaf certificate followed by its issuers; not empty
     */
    public OwnKey(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = chain.toArray(X509Certificate[]::new);
    }

    private @Nullable String alias(Principal @Nullable [] issuers, String... keyTypes) {
        if (issuers != null && issuers.length > 0
                && Arrays.stream(chain).map(X509Certificate::getIssuerX500Principal)
                        .noneMatch(List.<Principal>of(issuers)::contains)) {
            return null;
        }
        for (String type : keyTypes) {
            // Match only the key's algorithm: types such as RSASSA-PSS are signature schemes for an RSA key.
            if (type.equals(key.getAlgorithm())) {
                return ALIAS;
            }
        }
        return null;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers,
            @Nullable SSLEngine engine) {
        return alias(issuers, keyType);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(issuers, keyType);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal @Nullable [] issuers,
            @Nullable SSLEngine engine) {
        return alias(issuers, keyTypes);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers,
            @Nullable Socket socket) {
        return alias(issuers, keyTypes);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return alias(issuers, keyType) == null ? null : new String[]{ALIAS};
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return alias.equals(ALIAS) ? chain.clone() : null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return alias.equals(ALIAS) ? key : null;
    }
}
