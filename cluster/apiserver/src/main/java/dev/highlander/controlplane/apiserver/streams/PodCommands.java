package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.NotRunningException;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Session;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Target;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Wanted;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** {@code pods/exec} and {@code pods/attach}: connects a client with a process on the pod's node. */
public final class PodCommands {
    private final NodeStreams nodes;

    /** Reaches nodes through {@code nodes}. */
    public PodCommands(NodeStreams nodes) {
        this.nodes = nodes;
    }

    /**
     * Runs a command in a container of the pod until it or the client ends.
     *
     * @param query the options of {@code pods/exec}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if the options make no sense, the client speaks no
     *     protocol that is known here, or the container does not run; 500 if the node cannot be reached
     */
    public void exec(ObjectNode pod, Query query, Exchange exchange) throws IOException {
        List<String> command = query.all("command");
        if (command.isEmpty()) {
            throw ApiStatus.badRequest("you must specify at least one command for the container");
        }
        Target target = target(pod, query);
        Wanted wanted = wanted(query);
        relay(exchange, pod, wanted, node -> nodes.exec(node, target, command, wanted));
    }

    /**
     * Joins the streams of a container's main process until it or the client ends.
     *
     * @param query the options of {@code pods/attach}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException as {@link #exec}
     */
    public void attach(ObjectNode pod, Query query, Exchange exchange) throws IOException {
        Target target = target(pod, query);
        Wanted wanted = wanted(query);
        relay(exchange, pod, wanted, node -> nodes.attach(node, target, wanted));
    }

    private static Target target(ObjectNode pod, Query query) {
        return new Target(pod.path("metadata").path("namespace").asText(), pod.path("metadata").path("name").asText(),
                ContainerChoice.of(pod, query.get("container")));
    }

    private static Wanted wanted(Query query) {
        boolean terminal = query.flag("tty");
        // A terminal has one output for both.
        Wanted wanted = new Wanted(query.flag("stdin"), query.flag("stdout"), query.flag("stderr") && !terminal,
                terminal);
        if (!wanted.input() && !wanted.output() && !wanted.error()) {
            throw ApiStatus.badRequest("you must specify at least 1 of stdin, stdout, stderr");
        }
        return wanted;
    }

    /** Begins a session on a node. */
    private interface Beginning {
        Session on(String node) throws IOException;
    }

    private void relay(Exchange exchange, ObjectNode pod, Wanted wanted, Beginning beginning) throws IOException {
        String node = PodNode.of(pod);
        // What can be refused is refused while the client still listens to HTTP.
        ChannelProtocol channels = exchange.wantsWebSocket() ? ChannelProtocol.choose(exchange) : null;
        String spdy = channels == null ? Upgrades.choose(exchange, SpdyClient.PROTOCOLS) : "";
        Session session = begin(beginning, node);
        try {
            CommandClient client = channels != null
                    ? ChannelClient.accept(exchange, channels, wanted)
                    : SpdyClient.accept(exchange, spdy, wanted);
            // Not at once: the client's last messages may still be queued. This ends a relay that is stuck writing them.
            exchange.onClose(() -> CompletableFuture
                    .delayedExecutor(CommandRelay.DRAIN.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(session::close));
            CommandRelay.run(session, client);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while relaying").initCause(e);
        } finally {
            session.close();
        }
    }

    private static Session begin(Beginning beginning, String node) {
        try {
            return beginning.on(node);
        } catch (NotRunningException e) {
            throw ApiStatus.badRequest(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw ApiStatus.internal("node " + node + " cannot be reached: " + e.getMessage());
        }
    }
}
