package dev.highlander.controlplane.apiserver.differential;

import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Sends requests to an API server as an administrator. */
@FunctionalInterface
public interface Server {
    Response send(String method, String path, String mediaType, byte[] body) throws IOException;

    default Response send(String method, String path, byte[] body) throws IOException {
        return send(method, path, "application/json", body);
    }

    /** A client that trusts the certificate {@code server.crt} in {@code credentials}. */
    static HttpClient client(Path credentials) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream certificate = Files.newInputStream(credentials.resolve("server.crt"))) {
            trusted.setCertificateEntry("server",
                    CertificateFactory.getInstance("X.509").generateCertificate(certificate));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY).build();
    }

    /** A server over HTTPS; {@code credentials} holds its certificate {@code server.crt} and a {@code token}. */
    static Server at(String url, Path credentials) throws IOException, GeneralSecurityException {
        HttpClient client = client(credentials);
        String token = Files.readString(credentials.resolve("token")).strip();
        return (method, path, mediaType, body) -> {
            try {
                HttpResponse<byte[]> response = client.send(HttpRequest.newBuilder(URI.create(url + path))
                        .header("Authorization", "Bearer " + token).header("Content-Type", mediaType)
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body)).build(),
                        HttpResponse.BodyHandlers.ofByteArray());
                return new Response(response.statusCode(), Json.readObject(response.body()),
                        String.join(", ", response.headers().allValues("Warning")));
            } catch (IOException | UncheckedIOException e) {
                if (e instanceof ConnectException) {
                    throw e;
                }
                // Some objects make kube-apiserver panic; it then drops the connection, or answers in plain text.
                return new Response(500, Json.object().put("message", e.toString()), "");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        };
    }
}
