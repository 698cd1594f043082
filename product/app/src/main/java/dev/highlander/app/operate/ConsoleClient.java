package dev.highlander.app.operate;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Calls a console. The result is data, or an exception that says in a line what is wrong. After a failure the next call connects again. */
final class ConsoleClient implements AutoCloseable {
    /** As long as a leader may take to hand over. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final JsonMapper JSON = new JsonMapper();
    private static final String NO_CONSOLE = " does not look like a console's response; if the console has another address, give it with --port or --url";

    private final Connector connector;
    private @Nullable Connection connection;

    /** Finds a console. */
    interface Connector extends AutoCloseable {
        /** Throws {@link UserError} if there is none. */
        Connection connect() throws InterruptedException;

        @Override
        default void close() {}
    }

    /** A transport for the console's routes. */
    interface Connection extends AutoCloseable {
        /** A GET, or the POST of an order. */
        Response send(String path, Map<String, String> query, Optional<String> order)
                throws IOException, InterruptedException;

        /** Explains a failure of {@link #send}. */
        UserError unreachable(IOException failure);

        @Override
        void close();
    }

    /** A successful response. Whoever reads the body closes it. */
    record Response(HttpHeaders headers, InputStream body) {
        /**
         * Throws the error in the body, unless the status is 200.
         *
         * @param source who has responded, for error messages
         */
        static Response checked(String source, int status, HttpHeaders headers, InputStream body) throws IOException {
            if (status == 200) {
                return new Response(headers, body);
            }
            String error = error(body).orElse("HTTP " + status + " from " + source + NO_CONSOLE);
            if (status == 401) {
                throw new UserError(error + "; give it with --token-file FILE, or in HIGHLANDER_TOKEN");
            }
            throw new ConsoleException(status, error);
        }
    }

    /** An HTTP connection to one controller's console. */
    static final class HttpConnection implements Connection {
        private final URI base;
        private final String name;
        private final String token;
        private final Closeable tunnel;
        private final Function<IOException, UserError> unreachable;
        private final HttpClient http;

        /**
         * Connects with the first request.
         *
         * @param name its name in error messages
         * @param token empty for none
         * @param tunnel closed with this
         * @param unreachable explains a failure of the network
         */
        HttpConnection(URI base, String name, String token, Optional<SSLContext> tls, Closeable tunnel,
                Function<IOException, UserError> unreachable) {
            this.base = base;
            this.name = name;
            this.token = token;
            this.tunnel = tunnel;
            this.unreachable = unreachable;
            this.http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT).sslContext(tls.orElseGet(ConsoleTls::unused)).build();
        }

        @Override
        public Response send(String path, Map<String, String> query, Optional<String> order)
                throws IOException, InterruptedException {
            String parameters = query.entrySet().stream()
                    .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                    .collect(Collectors.joining("&"));
            HttpRequest.Builder request = HttpRequest
                    .newBuilder(base.resolve(parameters.isEmpty() ? path : path + "?" + parameters)).timeout(TIMEOUT);
            order.ifPresent(
                    intent -> request.header("X-Highlander-Intent", intent).POST(HttpRequest.BodyPublishers.noBody()));
            if (!token.matches("[ -~]*")) {
                throw new UserError(
                        "the token has characters that can't be sent; expected one such as openssl rand -hex 32 makes");
            }
            if (!token.isEmpty()) {
                request.header("Authorization", "Bearer " + token);
            }
            if (order.isPresent() && !loginName(System.getenv()).isEmpty()) {
                request.header("X-Forwarded-User", loginName(System.getenv()));
            }
            HttpResponse<InputStream> response = http.send(request.build(), BodyHandlers.ofInputStream());
            return Response.checked(name, response.statusCode(), response.headers(), response.body());
        }

        @Override
        public UserError unreachable(IOException failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof CertificateException) {
                    return new UserError("the certificate of the console at " + name + " is not trusted: "
                            + failure.getMessage() + "; give its CA with --ca-file");
                }
            }
            return unreachable.apply(failure);
        }

        @Override
        public void close() {
            http.shutdownNow();
            try {
                tunnel.close();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot close the connection to " + name, e);
            }
        }
    }

    ConsoleClient(Connector connector) {
        this.connector = connector;
    }

    /** A client of the console at an address. */
    ConsoleClient(ConsoleTarget.Resolved target) {
        this(() -> new HttpConnection(target.base(), target.base().toString(), target.token(),
                Optional.of(target).filter(it -> it.base().getScheme().equals("https")).map(ConsoleTls::of), () -> {},
                failure -> new UserError(explain(target.base(), failure))));
    }

    /** The person who runs this command, in characters that a header can carry; empty if that is unknown. */
    static String loginName(Map<String, String> environment) {
        String sudoUser = environment.getOrDefault("SUDO_USER", "");
        String name = sudoUser.isEmpty() ? environment.getOrDefault("USER", "") : sudoUser;
        return name.strip().replaceAll("[^ -~]", "?");
    }

    private static String explain(URI base, IOException failure) {
        String reason = failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
        return switch (failure) {
            case ConnectException _ -> "no controller has its console at " + base
                    + "; start one with \"highlander up\", give its address with --port or --url, or its cluster with --kubeconfig or --context";
            case SSLException _ -> "TLS with the console at " + base + " failed: " + reason
                    + "; check http or https, --ca-file and --client-certificate";
            case JsonProcessingException _ -> "HTTP 200 from " + base + NO_CONSOLE;
            default -> "the console at " + base + " does not respond: " + reason
                    + "; check --port or --url, and http or https";
        };
    }

    /** Connects, unless it is connected. Every request calls this. */
    Connection connect() throws InterruptedException {
        Connection open = connection == null ? connector.connect() : connection;
        connection = open;
        return open;
    }

    /** Sends a GET, and returns the response's data. */
    JsonNode get(String path, Map<String, String> query) throws IOException, InterruptedException {
        return call(open -> data(open.send(path, query, Optional.empty())));
    }

    /** Sends a command as a POST, and returns the response's data. */
    JsonNode order(String path, String order, Map<String, String> query) throws IOException, InterruptedException {
        return call(open -> data(open.send(path, query, Optional.of(order))));
    }

    /** Sends a GET for text. The caller closes the body. */
    Response text(String path, Map<String, String> query) throws IOException, InterruptedException {
        return call(open -> open.send(path, query, Optional.empty()));
    }

    private interface Call<T> {
        T on(Connection open) throws IOException, InterruptedException;
    }

    private <T> T call(Call<T> call) throws InterruptedException {
        Connection open = connect();
        try {
            return call.on(open);
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException(); // reading a body reports it as an IOException
            }
            connection = null;
            try (open) {
                throw open.unreachable(e);
            }
        }
    }

    static JsonNode data(Response response) throws IOException {
        try (InputStream body = response.body()) {
            return JSON.readTree(body).path("data");
        }
    }

    /** The message in a console's error response. Empty if another program, such as a proxy, has responded. */
    private static Optional<String> error(InputStream body) throws IOException {
        try (body) {
            String text = new String(body.readNBytes(10_000), StandardCharsets.UTF_8);
            try {
                JsonNode response = JSON.readTree(text);
                return Optional.of(response.path("error").asText()).filter(error -> !error.isEmpty());
            } catch (JsonProcessingException _) {
                return Optional.empty();
            }
        }
    }

    @Override
    public void close() {
        try (connector) {
            if (connection != null) {
                connection.close();
            }
        }
    }
}
