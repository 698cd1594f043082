package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A Docker engine of this machine, reached by its socket: volumes are folders that it must see, too.
 *
 * @param socket where it listens
 * @param client docker-java's client of it
 */
record Engine(Path socket, DockerClient client) implements AutoCloseable {
    private static final String SCHEME = "unix://";
    private static final Path USUAL = Path.of("/var/run/docker.sock");
    /** Each container that is followed or waited for takes a connection. */
    private static final int CONNECTIONS = 1_000;
    private static final Duration ANSWER = Duration.ofMinutes(2);

    /**
     * Where an engine would listen.
     *
     * @param host what {@code DOCKER_HOST} says; empty for the usual place
     * @return the socket; empty when there is none, or the host is another machine
     */
    static Optional<Path> socket(String host) {
        if (!host.isEmpty() && !host.startsWith(SCHEME)) {
            return Optional.empty();
        }
        Path socket = host.isEmpty() ? USUAL : Path.of(host.substring(SCHEME.length()));
        return Files.exists(socket) ? Optional.of(socket) : Optional.empty();
    }

    /**
     * Connects.
     *
     * @throws IOException when no engine answers there
     */
    static Engine connect(Path socket) throws IOException {
        DockerClientConfig config = DefaultDockerClientConfig.createDefaultConfigBuilder()
                .withDockerHost(SCHEME + socket).withDockerTlsVerify(false).build();
        DockerClient client = DockerClientImpl.getInstance(config, new ZerodepDockerHttpClient.Builder()
                .dockerHost(config.getDockerHost()).maxConnections(CONNECTIONS).responseTimeout(ANSWER).build());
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
