package dev.highlander.app.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthPortTest {
    private volatile Optional<String> dead = Optional.empty();
    private volatile Optional<String> unready = Optional.of("starting");

    @Test
    void eachEndpointSaysWhatIsWrong() throws Exception {
        try (HealthPort port = new HealthPort(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), () -> dead,
                () -> unready)) {
            assertThat(get(port, "/healthz")).isEqualTo("200 ok");
            assertThat(get(port, "/readyz")).isEqualTo("503 starting");
            unready = Optional.empty();
            assertThat(get(port, "/readyz")).isEqualTo("200 ok");
            dead = Optional.of("stuck");
            assertThat(get(port, "/livez")).isEqualTo("503 stuck");
            assertThat(get(port, "/readyz")).isEqualTo("503 stuck");
        }
    }

    private static String get(HealthPort port, String path) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body().strip();
        }
    }
}
