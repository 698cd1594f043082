package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * A receiver's URL, which is a secret. It is posted to by {@link HttpURLConnection}, because {@code HttpClient} rejects a host name with an underscore,
 * as Docker Compose makes them.
 */
final class Webhook {
    private static final int MAX_URL = SecretFile.MAX_BYTES;
    private static final int MAX_PORT = 65_535;
    private static final int MAX_RESPONSE = 1024;

    private final MessageFormat format;
    private final URL url;

    private Webhook(MessageFormat format, URL url) {
        this.format = format;
        this.url = url;
    }

    /** Reads the URL from the receiver's file or variable. No error quotes it. */
    static Webhook of(Receiver receiver, Map<String, String> environment) throws IOException {
        String variable = receiver.urlEnv().orElse("");
        String source = receiver.urlFile().map("the file "::concat).orElse("the variable " + variable);
        String text = receiver.urlFile().isPresent()
                ? SecretFile.read(Path.of(receiver.urlFile().get()), "the receiver's URL")
                : environment.getOrDefault(variable, "");
        if (text.isBlank()) {
            throw new IOException(source + " has no value; put the receiver's URL into it");
        }
        String invalid = source + " must hold one http or https URL of at most " + MAX_URL + " bytes";
        try {
            URL url = new URI(text.strip()).toURL();
            if (text.length() > MAX_URL || !url.getProtocol().matches("https?") || url.getHost().isEmpty()
                    || url.getPort() > MAX_PORT) {
                throw new IOException(invalid);
            }
            return new Webhook(receiver.format(), url);
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException _) {
            throw new IOException(invalid); // the cause would quote the URL
        }
    }

    /** Has no timeout, so call it on a virtual thread and interrupt that. An exception may quote the URL. */
    Delivery post(Message message, ProxySelector proxies, SSLSocketFactory tls) throws IOException {
        Payload payload = Payload.of(format, message);
        byte[] body = payload.body().getBytes(UTF_8);
        URI target = target(payload);
        HttpURLConnection http = (HttpURLConnection) target.toURL().openConnection(proxies.select(target).getFirst());
        if (http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls);
        }
        http.setRequestMethod("POST");
        http.setDoOutput(true);
        http.setInstanceFollowRedirects(false);
        // Without a fixed length, Java repeats a request that got no response.
        http.setFixedLengthStreamingMode(body.length);
        http.setRequestProperty("User-Agent", "highlander");
        http.setRequestProperty("Idempotency-Key", message.id());
        payload.headers().forEach(http::setRequestProperty);
        if (url.getUserInfo() != null) {
            http.setRequestProperty("Authorization", "Basic " + Base64.getEncoder().encodeToString(login()));
        }
        try {
            try (OutputStream request = http.getOutputStream()) {
                request.write(body);
            }
            return readResponse(http);
        } catch (HttpRetryException e) {
            // A 401 or 407, to which Java would respond with a login.
            return Delivery.of(format, e.responseCode(), Optional.empty(), "");
        } finally {
            http.disconnect();
        }
    }

    /** The URL for a payload, without the credentials. */
    private URI target(Payload payload) {
        String path = payload.path().isEmpty() ? url.getPath() : url.getPath().replaceFirst("/$", "") + payload.path();
        String query = Stream.of(Objects.requireNonNullElse(url.getQuery(), ""), payload.query())
                .filter(part -> !part.isEmpty()).collect(Collectors.joining("&"));
        return URI.create(URI.create(url.getProtocol() + "://" + url.getAuthority().replaceFirst(".*@", "") + path
                + (query.isEmpty() ? "" : "?" + query)).toASCIIString());
    }

    /** RFC 7617: the colon stays if there is no password, as with a token for the user's name. */
    private byte[] login() {
        String encoded = url.getUserInfo().contains(":") ? url.getUserInfo() : url.getUserInfo() + ":";
        // Only in a form does a plus stand for a space.
        return URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8).getBytes(UTF_8);
    }

    private Delivery readResponse(HttpURLConnection http) throws IOException {
        int code = http.getResponseCode();
        try (InputStream response = code < HttpURLConnection.HTTP_BAD_REQUEST
                ? http.getInputStream()
                : http.getErrorStream()) {
            String body = response == null ? "" : new String(response.readNBytes(MAX_RESPONSE), UTF_8);
            return Delivery.of(format, code, Optional.ofNullable(http.getHeaderField("Retry-After")), body);
        }
    }
}
