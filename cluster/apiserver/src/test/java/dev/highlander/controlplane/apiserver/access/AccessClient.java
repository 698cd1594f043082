package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.ClientContext;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.pki.SigningRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Sends requests in the notation of {@code access/requests.txt} to an API server over HTTPS. */
final class AccessClient implements AutoCloseable {
    private static final Pattern MACRO = Pattern.compile("\\$([A-Z]+)(?:\\((.*?)\\))?");
    private static final Map<String, String> GROUPS = Map.of("core", "/api/v1", "apps", "/apis/apps/v1",
            "rbac", "/apis/rbac.authorization.k8s.io/v1", "custom", "/apis/example.com/v1");
    private static final Map<String, String> PATCHES = Map.of("PATCH", "merge-patch+json", "MERGE",
            "strategic-merge-patch+json", "APPLY", "apply-patch+yaml");
    private static final String ADMIN = "/O=system:masters/CN=root";

    private final String url;
    private final CertificateAuthority authority;
    private final KeyPair keys;
    /** By the subject of their certificate, which is empty for none. */
    private final Map<String, HttpClient> clients = new HashMap<>();
    private final Map<String, String> tokens = new HashMap<>(Map.of("garbage", "a.b.c"));

    record Response(int status, JsonNode body) {}

    /** The authority has issued the server's certificate, and the server trusts it for clients. */
    AccessClient(String url, CertificateAuthority authority) throws GeneralSecurityException {
        this.url = url;
        this.authority = authority;
        this.keys = Credential.newKeys();
    }

    void keepToken(String name, String token) {
        tokens.put(name, token);
    }

    Response send(String who, String line, String body, boolean dryRun) throws IOException, InterruptedException {
        String method = line.substring(0, line.indexOf(' '));
        String path = path(line.substring(line.indexOf(' ') + 1));
        if (!method.equals("GET")) {
            path += (path.contains("?") ? "&" : "?") + "fieldManager=test" + (dryRun ? "&dryRun=All" : "");
        }
        String json = body.isEmpty()
                ? ""
                : Json.mapper()
                        .writeValueAsString(new Load(LoadSettings.builder().build()).loadFromString(expand(body)));
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path)).timeout(Duration.ofSeconds(90))
                .method(PATCHES.containsKey(method) ? "PATCH" : method, HttpRequest.BodyPublishers.ofString(json))
                .header("Content-Type", "application/" + PATCHES.getOrDefault(method, "json"));
        HttpClient client = client(identify(who, request));
        HttpResponse<InputStream> response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream stream = response.body()) {
            byte[] bytes = path.contains("watch") && response.statusCode() == 200 ? new byte[0] : stream.readAllBytes();
            return new Response(response.statusCode(),
                    bytes.length > 0 && bytes[0] == '{' ? Json.readObject(bytes) : Json.object());
        }
    }

    @Override
    public void close() {
        clients.values().forEach(HttpClient::shutdownNow);
    }

    private static String path(String brief) {
        String group = brief.substring(0, brief.indexOf('/'));
        String prefix = group.isEmpty() ? "" : GROUPS.getOrDefault(group, "/apis/" + group + ".k8s.io/v1");
        return prefix + brief.substring(group.length()).replace("/@", "/namespaces/");
    }

    /** Adds an identity's headers, and returns the subject of its certificate. */
    private String identify(String who, HttpRequest.Builder request) {
        String subject = "";
        for (String word : who.split(" ", -1)) {
            if (word.startsWith("/")) {
                subject = word;
            } else if (word.startsWith("token:")) {
                request.header("Authorization", "Bearer " + token(word.substring("token:".length())));
            } else if (word.contains("=")) {
                request.headers(("Impersonate-" + word).split("=", 2));
            } else if (word.equals("root")) {
                subject = ADMIN;
            } else if (!word.equals("nobody")) {
                subject = ADMIN;
                String[] names = word.replaceFirst("^node:.*", "system:$0+system:nodes")
                        .replaceFirst("^sa:", "system:serviceaccount:a:").split("\\+", -1);
                for (int i = 0; i < names.length; i++) {
                    request.header(i == 0 ? "Impersonate-User" : "Impersonate-Group", names[i]);
                }
            }
        }
        return subject;
    }

    private HttpClient client(String subject) throws IOException {
        HttpClient client = clients.get(subject);
        if (client == null) {
            Credential credential = subject.isEmpty()
                    ? null
                    : new Credential(keys.getPrivate(),
                            authority.answer(SigningRequest.read(signingRequest(subject)), false, Duration.ofDays(1)));
            client = HttpClient.newBuilder().sslContext(ClientContext.of(authority.certificate(), credential))
                    .version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();
            clients.put(subject, client);
        }
        return client;
    }

    private String signingRequest(String subject) throws IOException {
        return SigningRequest.create(
                new X500Principal(String.join(",", List.of(subject.substring(1).split("/", -1)).reversed())), keys);
    }

    private String token(String name) {
        return Objects.requireNonNull(tokens.get(name), name);
    }

    private String expand(String body) throws IOException, InterruptedException {
        StringBuilder expanded = new StringBuilder();
        Matcher macro = MACRO.matcher(body);
        while (macro.find()) {
            macro.appendReplacement(expanded, switch (macro.group(1)) {
                case "C" -> "containers: [{name: c, image: i}]";
                case "MIRROR" -> "annotations: {kubernetes.io/config.mirror: m}";
                case "OWNER" -> expand("apiVersion: v1, kind: Node, name: n1, uid: $UID(core/nodes/n1)");
                case "SAFE" ->
                    "runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}";
                case "UID" -> send("root", "GET " + macro.group(2), "", false).body().at("/metadata/uid").toString();
                case "TOKEN" -> token(macro.group(2));
                case "CSR" -> signingRequest(macro.group(2));
                case "CERTIFICATE" -> Base64.getEncoder()
                        .encodeToString(Pem.encode(authority.certificate()).getBytes(StandardCharsets.US_ASCII));
                default -> throw new IllegalArgumentException("unknown macro " + macro.group());
            });
        }
        return macro.appendTail(expanded).toString();
    }
}
