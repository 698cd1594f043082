package dev.highlander.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that presents the latest certificate of a {@link ReloadingTls}.
 *
 * <p>A handshake first asks for an alias, and later for that alias's key and chain. Each alias names one version of the
 * files, so the key and chain match even if the files change in between.
 *
 * <p>The certificate is sent regardless of which CAs the peer asks for, so that the peer can report why it rejects it.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
    private final ReloadingTls tls;

    ReloadingKeyManager(ReloadingTls tls) {
        this.tls = tls;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal @Nullable [] issuers,
            @Nullable SSLEngine engine) {
        ReloadingTls.Version newest = tls.newest();
        return List.of(types).contains(newest.material().key().getAlgorithm()) ? newest.alias() : null;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal @Nullable [] issuers,
            @Nullable SSLEngine engine) {
        return chooseEngineClientAlias(new String[]{type}, issuers, engine);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers,
            @Nullable Socket socket) {
        return chooseEngineClientAlias(types, issuers, null);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineServerAlias(type, issuers, null);
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
        String alias = chooseEngineServerAlias(type, issuers, null);
        return alias == null ? null : new String[]{alias};
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
        return getClientAliases(type, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        TlsMaterial material = tls.named(alias);
        return material == null ? null : material.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        TlsMaterial material = tls.named(alias);
        return material == null ? null : material.key();
    }
}
