package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A client of the local Docker engine. The engine must be local, because volumes are host directories.
 *
 * @param socket its Unix socket
 */
record Engine(Path socket, DockerClient client) implements AutoCloseable {
    private static final String SCHEME = "unix://";
    private static final Path USUAL = Path.of("/var/run/docker.sock");
    /** Each followed log and each wait holds a connection. */
    private static final int CONNECTIONS = 1_000;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

    /**
     * Finds the local Docker socket.
     *
     * @param host the value of {@code DOCKER_HOST}; empty for the default
     * @return empty if the socket does not exist or the host is remote
     */
    static Optional<Path> socket(String host) {
        if (!host.isEmpty() && !host.startsWith(SCHEME)) {
            return Optional.empty();
        }
        Path socket = host.isEmpty() ? USUAL : Path.of(host.substring(SCHEME.length()));
        return Files.exists(socket) ? Optional.of(socket) : Optional.empty();
    }

    /**
     * Connects and pings the engine.
     *
     * @throws IOException if it does not respond
     */
    static Engine connect(Path socket) throws IOException {
        DockerClientConfig config = DefaultDockerClientConfig.createDefaultConfigBuilder()
                .withDockerHost(SCHEME + socket).withDockerTlsVerify(false).build();
        DockerClient client = DockerClientImpl.getInstance(config, new ApacheDockerHttpClient.Builder()
                .dockerHost(config.getDockerHost()).maxConnections(CONNECTIONS).responseTimeout(RESPONSE_TIMEOUT)
                .build());
        Engine engine = new Engine(socket, client);
        try {
            client.pingCmd().exec();
            return engine;
        } catch (RuntimeException e) {
            engine.close();
            throw new IOException("no Docker engine answers at " + socket + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
