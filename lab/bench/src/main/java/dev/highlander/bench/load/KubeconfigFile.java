package dev.highlander.bench.load;

import dev.highlander.reconcile.connection.KubeconfigException;
import dev.highlander.reconcile.connection.Kubeconfigs;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;

/** Turns a kubeconfig's current context into an {@link Endpoint}. */
public final class KubeconfigFile {
    private KubeconfigFile() {}

    /**
     * Reads the server and the credentials. A token is not refreshed later.
     *
     * @param server overrides the file's server URL; may be null
     * @throws IOException if the file is unreadable or invalid
     */
    public static Endpoint read(Path file, @Nullable URI server) throws IOException {
        try {
            Config config = Kubeconfigs.read(file);
            String token = config.getOauthTokenProvider() == null ? null : config.getOauthTokenProvider().getToken();
            return endpoint(server != null ? server : URI.create(config.getMasterUrl()), config, token);
        } catch (KubeconfigException | IllegalArgumentException e) {
            throw new IOException("kubeconfig " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Creates an endpoint that authenticates with a bearer token.
     *
     * @param server for example {@code https://10.0.0.1:6443}
     * @param authority a file with the CA certificates to trust; null for the JDK's trust store
     * @throws IOException if the CA file cannot be read
     */
    public static Endpoint withToken(URI server, @Nullable Path authority, String token) throws IOException {
        Config config = Config.empty();
        if (authority != null) {
            config.setCaCertFile(authority.toString());
        }
        return endpoint(server, config, token);
    }

    private static Endpoint endpoint(URI server, Config config, @Nullable String token) throws IOException {
        if (!"https".equals(server.getScheme()) || server.getHost() == null) {
            throw new IOException("server " + server + ": expected https://HOST:PORT");
        }
        try {
            return new Endpoint(server.getHost().replace("[", "").replace("]", ""),
                    server.getPort() < 0 ? 443 : server.getPort(),
                    SSLUtils.sslContext(SSLUtils.keyManagers(config), SSLUtils.trustManagers(config)), token);
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificates or the key cannot be used: " + e.getMessage(), e);
        }
    }
}
