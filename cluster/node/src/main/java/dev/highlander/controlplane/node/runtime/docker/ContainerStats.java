package dev.highlander.controlplane.node.runtime.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.controlplane.node.runtime.Stats;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a container's counters. docker-java's own command lacks {@code one-shot}, without which Docker waits for a second sample. */
final class ContainerStats {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern RESPONSE = Pattern.compile("HTTP/\\S+ (200|404) .*?\r\n\r\n(.*)", Pattern.DOTALL);

    private ContainerStats() {}

    /** Empty if the container is gone. An interrupt ends the request. */
    static Optional<Stats> read(Path socket, String container) throws IOException {
        // With HTTP/1.0 the body is not chunked, and ends with the connection.
        String request = "GET /containers/" + container + "/stats?stream=false&one-shot=true HTTP/1.0\r\n\r\n";
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(StandardCharsets.UTF_8.encode(request));
            String text = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
            Matcher response = RESPONSE.matcher(text);
            if (!response.matches()) {
                throw new IOException("Docker has no statistics of container " + container + ": " + text.strip());
            }
            if (response.group(1).equals("404")) {
                return Optional.empty();
            }
            JsonNode body = JSON.readTree(response.group(2));
            return Optional.of(new Stats(body.at("/cpu_stats/cpu_usage/total_usage").asLong(),
                    body.at("/memory_stats/usage").asLong(), body.at("/pids_stats/current").asInt()));
        }
    }
}
