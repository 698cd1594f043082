package dev.highlander.e2e;

import dev.highlander.e2e.generated.Testbed;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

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
    /** The JDK's HTTP server would hang on the TLS handshake that clients try first. */
    private final ServerSocket server;
    private volatile boolean down;
    private volatile int stable = 1;

    VersionedRegistry(Cluster cluster) {
        architecture = cluster.client().nodes().withName(Cluster.NODE).require().getStatus().getNodeInfo()
                .getArchitecture();
        try {
            layer = Files.readAllBytes(cluster.folderOf(Cluster.NODE).resolve("image/layer.tar"));
            server = new ServerSocket(PORT, 0, InetAddress.ofLiteral(Cluster.NODE_ADDRESS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofVirtual().name("registry").start(this::accept);
    }

    /** Runs {@code inject} in the leader's pod, where it can reach this registry. */
    static String inject(Controllers controllers, String manifest, String... options) {
        String address = Cluster.NODE_ADDRESS + ":" + PORT;
        return Command.run(manifest, Stream.concat(
                Stream.of("kubectl", "exec", "--stdin", "-n", controllers.namespace(), controllers.leader(), "--",
                        "highlander", "inject", "--registry-mirror", "localhost:" + PORT + "=" + address,
                        "--plain-http", address),
                Stream.of(options)).toList()).succeeded();
    }

    /** While it is down, it responds to everything with 503. */
    void setDown(boolean down) {
        this.down = down;
    }

    /** Moves the tag {@code stable} to a version. */
    void setStable(int version) {
        stable = version;
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept() {
        try {
            while (!server.isClosed()) {
                Socket client = server.accept();
                Thread.ofVirtual().name("registry").start(() -> respond(client));
            }
        } catch (IOException e) {
            System.out.println("the registry has stopped: " + e.getMessage());
        }
    }

    private void respond(Socket client) {
        try (client) {
            BufferedReader input = new BufferedReader(
                    new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
            int first = input.read();
            if (first != 'G' && first != 'H') {
                sendHead(client, 400, new byte[0]);
                return;
            }
            String path = input.lines().takeWhile(line -> !line.isEmpty()).toList().getFirst().split("[ ?]", -1)[1];
            String name = path.substring(path.lastIndexOf('/') + 1).replace("stable", Integer.toString(stable));
            byte[] body = name.matches("[0-9]*") ? manifest(name) : byDigest.get(name);
            if (down || body == null) {
                sendHead(client, down ? 503 : 404, new byte[0]);
                return;
            }
            sendHead(client, 200, body);
            if (first == 'G') {
                client.getOutputStream().write(body);
            }
        } catch (IOException e) {
            System.out.println("a request to the registry has failed: " + e.getMessage());
        }
    }

    /** Clients ignore the content type of a blob. */
    private void sendHead(Socket client, int status, byte[] body) throws IOException {
        client.getOutputStream().write(String
                .join("\r\n", "HTTP/1.1 " + status + " Registry", "Connection: close", "Content-Type: " + MANIFEST,
                        "Docker-Content-Digest: " + store(body), "Content-Length: " + body.length, "", "")
                .getBytes(StandardCharsets.US_ASCII));
    }

    private byte[] manifest(String version) {
        byte[] config = """
                {"architecture": "%s", "os": "linux", "config": {"Env": ["PATH=/bin"], "Entrypoint": ["env", "VERSION=%s"]},
                 "rootfs": {"type": "layers", "diff_ids": ["%s"]}}"""
                .formatted(architecture, version, store(layer))
                .getBytes(StandardCharsets.UTF_8);
        return """
                {"schemaVersion": 2, "mediaType": "%s",
                 "config": {"mediaType": "application/vnd.oci.image.config.v1+json", "digest": "%s", "size": %s},
                 "layers": [{"mediaType": "application/vnd.oci.image.layer.v1.tar", "digest": "%s", "size": %s}]}"""
                .formatted(MANIFEST, store(config), config.length, store(layer), layer.length)
                .getBytes(StandardCharsets.UTF_8);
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
