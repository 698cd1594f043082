package dev.highlander.guard.agent;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells the pod's probes that the agent has reached the API server, or leaves a warning for them if it cannot.
 */
record AgentStartup(PodFiles files) {
    static final String UNREACHABLE = "the guard's agent has not reached the API server. If a NetworkPolicy denies egress by default, allow this pod"
            + " to reach the API server; in a service mesh, exclude the API server's address from the redirection, or run"
            + " the proxy as a passive native sidecar before the guarded init containers";
    private static final Duration UNTIL_CHECK = Duration.ofSeconds(2);
    private static final int CONNECT_TIMEOUT_MILLIS = 3000;
    private static final Duration SLOW_START = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofSeconds(1);

    void reached() throws IOException {
        Files.deleteIfExists(files.warning());
        started();
    }

    private void started() throws IOException {
        if (!Files.exists(files.started())) {
            Files.writeString(files.started(), "");
        }
    }

    /**
     * Waits for {@link #reached}, and after a while counts the agent as started without it. It leaves a warning for the probe only if the API server
     * accepts no connection: the kernel makes that however little CPU the agent gets, so a slow start is not taken for a blocked network.
     */
    void await(String host, int port, Consumer<String> log) {
        try {
            if (isReachedWithin(UNTIL_CHECK)) {
                return;
            }
            Optional<IOException> failure = connect(host, port);
            if (isReachedWithin(failure.isPresent() ? Duration.ZERO : SLOW_START)) {
                return;
            }
            if (failure.isPresent()) {
                log.accept(UNREACHABLE + " error=\"" + failure.get().getMessage() + "\"");
                Files.writeString(files.warning(), UNREACHABLE);
            }
            started();
        } catch (IOException | InterruptedException e) {
            log.accept("cannot record the agent's start error=\"" + e.getMessage() + "\"");
        }
    }

    /** Why no TCP connection can be made; empty if one can. */
    private static Optional<IOException> connect(String host, int port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    private boolean isReachedWithin(Duration timeout) throws InterruptedException {
        for (Duration waited = Duration.ZERO; !Files.exists(files.started()); waited = waited.plus(POLL)) {
            if (waited.compareTo(timeout) >= 0) {
                return false;
            }
            Thread.sleep(POLL);
        }
        return true;
    }
}
