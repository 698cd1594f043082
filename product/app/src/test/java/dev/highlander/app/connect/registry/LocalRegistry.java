package dev.highlander.app.connect.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Tools;
import dev.highlander.tls.TlsMaterial;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A {@code docker-registry} on loopback. Those of one folder share their images. */
record LocalRegistry(Process process, String host) implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("listening on (127\\.0\\.0\\.1:[0-9]+)");
    private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";
    private static final String INDEX = "application/vnd.oci.image.index.v1+json";

    /** Also writes {@code tls.crt} and {@code tls.key}. */
    static LocalRegistry open(Path folder) throws Exception {
        assertThat(ChildProcesses.start(
                new ProcessBuilder("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                        "-nodes",
                        "-subj", "/CN=registry", "-addext", "subjectAltName=IP:127.0.0.1,DNS:registry.test", "-keyout",
                        "tls.key", "-out",
                        "tls.crt")
                        .directory(folder.toFile()))
                .waitFor()).isZero();
        return start(folder, "", "");
    }

    /** For the user {@code reader} with the password {@code sesame}. */
    static LocalRegistry withTlsAndPassword(Path folder) throws IOException {
        Files.writeString(folder.resolve("users"),
                "reader:$2b$04$abcdefghijklmnopqrstuuinwY/tkBVrn3xrxQI/TgnMHhkvl85RW\n");
        return start(folder, ", tls: {certificate: tls.crt, key: tls.key}",
                ", auth: {htpasswd: {realm: test, path: users}}");
    }

    static SSLContext serverTls(Path folder) throws Exception {
        TlsMaterial material = TlsMaterial.read(folder.resolve("tls.crt"), folder.resolve("tls.key"), Optional.empty());
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("server", material.key(), new char[0], material.chain().toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    /** Pushes an image without layers, and returns its digest. */
    String pushImage(String repository, String tag, String architecture, String config) throws Exception {
        return digest(image(repository, tag, architecture, config));
    }

    /** Pushes an image for each architecture and their index, and returns its digest. */
    String pushIndex(String repository, String tag, Map<String, String> configs) throws Exception {
        List<String> entries = new ArrayList<>();
        for (Map.Entry<String, String> each : configs.entrySet()) {
            entries.add(withPlatform(imageEntry(repository, each.getKey(), each.getValue()), each.getKey()));
        }
        return digest(index(repository, tag, entries));
    }

    /** Pushes an image, and returns an entry for an index, without a platform. */
    String imageEntry(String repository, String architecture, String config) throws Exception {
        return "{" + descriptor(MANIFEST, image(repository, architecture, architecture, config)) + "}";
    }

    /** Pushes an index, and returns an entry for another, without a platform. */
    String indexEntry(String repository, String tag, String... entries) throws Exception {
        return "{" + descriptor(INDEX, index(repository, tag, List.of(entries))) + "}";
    }

    static String withPlatform(String entry, String architecture) {
        return "{\"platform\": {\"os\": \"linux\", \"architecture\": \"" + architecture + "\"}, " + entry.substring(1);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private static LocalRegistry start(Path folder, String http, String more) throws IOException {
        Path config = Files.writeString(Files.createTempFile(folder, "registry", ".yaml"),
                "{version: 0.1, storage: {filesystem: {rootdirectory: "
                        + folder.resolve("images") + "}}, http: {addr: '127.0.0.1:0'" + http + "}" + more + "}");
        Path log = Files.createTempFile(folder, "registry", ".log");
        Process process = ChildProcesses
                .start(new ProcessBuilder(Tools.require("docker-registry").toString(), "serve", config.toString())
                        .directory(folder.toFile())
                        .redirectErrorStream(true).redirectOutput(log.toFile()));
        return new LocalRegistry(process, await().until(
                () -> LISTENING.matcher(Files.readString(log)).results().map(match -> match.group(1)).findFirst(),
                Optional::isPresent).orElseThrow());
    }

    private String index(String repository, String tag, List<String> entries) throws Exception {
        String index = "{\"schemaVersion\": 2, \"mediaType\": \"" + INDEX + "\", \"manifests\": " + entries + "}";
        send("PUT", "http://" + host + "/v2/" + repository + "/manifests/" + tag, INDEX, index);
        return index;
    }

    private String image(String repository, String tag, String architecture, String config) throws Exception {
        String blob = "{\"os\": \"linux\", \"architecture\": \"" + architecture + "\", \"config\": " + config + "}";
        String base = "http://" + host + "/v2/" + repository;
        String upload = send("POST", base + "/blobs/uploads/", "text/plain", "").headers().firstValue("Location")
                .orElseThrow();
        send("PUT", upload + "&digest=" + digest(blob), "application/octet-stream", blob);
        String manifest = "{\"schemaVersion\": 2, \"mediaType\": \"" + MANIFEST + "\", \"layers\": [], \"config\": {"
                + descriptor("application/vnd.oci.image.config.v1+json", blob) + "}}";
        send("PUT", base + "/manifests/" + tag, MANIFEST, manifest);
        return manifest;
    }

    private static HttpResponse<String> send(String method, String url, String type, String body) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create(url)).header("Content-Type", type)
                            .method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
            return response;
        }
    }

    private static String descriptor(String type, String content) throws Exception {
        return "\"mediaType\": \"" + type + "\", \"size\": " + content.length() + ", \"digest\": \"" + digest(content)
                + "\"";
    }

    private static String digest(String content) throws Exception {
        return "sha256:"
                + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content.getBytes(UTF_8)));
    }
}
