package dev.highlander.e2e;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.e2e.generated.Testbed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A registry in the cluster's network namespace that has {@link Testbed#VERSIONED_IMAGE} in every version. A stale entry point shows as the wrong version. */
final class VersionedRegistry implements AutoCloseable {
    /** The chart's value {@code guard} that lets the controllers ask it. The nodes know it by themselves. */
    static final String GUARD_VALUES = "{registries: ['localhost:5055'], registryMirrors: ['localhost:5055=%1$s:5055'], plainHttpRegistries: ['%1$s:5055']}"
            .formatted(Cluster.NODE_ADDRESS);
    private static final int PORT = 5055;
    private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";

    private final Map<String, byte[]> byDigest = new ConcurrentHashMap<>();
    private final byte[] layer;
    private final String architecture;
    private final HttpServer server;
    private volatile boolean down;

    VersionedRegistry(Cluster cluster) {
        architecture = cluster.client().nodes().withName(Cluster.NODE).require().getStatus().getNodeInfo().getArchitecture();
        try {
            layer = Files.readAllBytes(cluster.folderOf(Cluster.NODE).resolve("image/layer.tar"));
            server = HttpServer.create(new InetSocketAddress(Cluster.NODE_ADDRESS, PORT), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/v2/", this::respond);
        server.start();
    }

    /** While it is down, it responds to everything with 503. */
    void setDown(boolean down) {
        this.down = down;
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String name = path.substring(path.lastIndexOf('/') + 1);
            byte[] body = name.matches("[0-9]*") ? manifest(name) : byDigest.get(name);
            if (down || body == null) {
                exchange.sendResponseHeaders(down ? 503 : 404, -1);
                return;
            }
            exchange.getResponseHeaders().set("Content-Type", path.contains("/manifests/") ? MANIFEST : "application/octet-stream");
            exchange.getResponseHeaders().set("Docker-Content-Digest", store(body));
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(200, head ? -1 : body.length);
            if (!head) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    private byte[] manifest(String version) {
        byte[] config = """
                {"architecture": "%s", "os": "linux", "config": {"Env": ["PATH=/bin"], "Entrypoint": ["env", "VERSION=%s"]},
                 "rootfs": {"type": "layers", "diff_ids": ["%s"]}}""".formatted(architecture, version, store(layer))
                .getBytes(StandardCharsets.UTF_8);
        return """
                {"schemaVersion": 2, "mediaType": "%s",
                 "config": {"mediaType": "application/vnd.oci.image.config.v1+json", "digest": "%s", "size": %d},
                 "layers": [{"mediaType": "application/vnd.oci.image.layer.v1.tar", "digest": "%s", "size": %d}]}"""
                .formatted(MANIFEST, store(config), config.length, store(layer), layer.length).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the digest. */
    private String store(byte[] content) {
        try {
            String digest = "sha256:" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
            byDigest.put(digest, content);
            return digest;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
