package dev.highlander.server.roles;

import dev.highlander.app.cli.Periodic;
import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.pki.Tls;
import io.fabric8.kubernetes.client.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The certificate in a node's kubeconfig, which serves as both its client and its server certificate. */
final class NodeCertificate {
    private static final Duration REREAD = Duration.ofMinutes(1);

    private NodeCertificate() {}

    static Tls read(Config config, Path kubeconfig) throws IOException {
        String source = kubeconfig.toString();
        return new Tls(
                Pem.privateKey(source, pem(config.getClientKeyData(), config.getClientKeyFile(), "client key")),
                Pem.certificates(source,
                        pem(config.getClientCertData(), config.getClientCertFile(), "client certificate")),
                Pem.certificates(source, pem(config.getCaCertData(), config.getCaCertFile(), "certificate authority")));
    }

    /** Has the node's server present a renewed certificate once the kubeconfig holds one. */
    static Periodic follow(Path kubeconfig, Supplier<Config> reread, Tls first, HttpServer server, TimeSource time) {
        AtomicReference<Tls> presented = new AtomicReference<>(first);
        return Periodic.start("node-certificate", REREAD, time, () -> {
            if (!Files.isRegularFile(kubeconfig)) {
                return;
            }
            try {
                Tls now = read(reread.get(), kubeconfig);
                if (!now.chain().equals(presented.get().chain())
                        && new Credential(now.key(), now.chain().getFirst()).belongsTogether()) {
                    server.renew(now);
                    presented.set(now);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static String pem(@Nullable String data, @Nullable String file, String what) throws IOException {
        if (data != null) {
            return new String(Base64.getDecoder().decode(data), StandardCharsets.US_ASCII);
        }
        if (file != null) {
            return Files.readString(Path.of(file));
        }
        throw new UserError("--kubeconfig: it holds no " + what + ", which a node needs");
    }
}
