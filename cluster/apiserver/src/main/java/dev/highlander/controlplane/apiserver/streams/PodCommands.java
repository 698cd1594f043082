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
     * Runs a command in a container until it exits or the client disconnects.
     *
     * @param query the options of {@code pods/exec}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 for invalid options, an unsupported
     *     protocol or a container that is not running; 500 if the node cannot be reached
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
     * Attaches to a container's main process until it exits or the client disconnects.
     *
     * @param query the options of {@code pods/attach}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException as for {@link #exec}
     */
    public void attach(ObjectNode pod, Query query, Exchange exchange) throws IOException {
        Target target = target(pod, query);
        Wanted wanted = wanted(query);
        relay(exchange, pod, wanted, node -> nodes.attach(node, target, wanted));
    }

    /**
     * Sends the query's {@code signal} to the command of a host program, and returns its PID.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if no signal was sent; 500 if that is unknown
     */
    public long signal(ObjectNode pod, Query query) {
        String node = PodNode.of(pod);
        try {
            return nodes.signal(node, target(pod, query), query.get("signal"));
        } catch (IOException e) {
            throw failure(e, node);
        }
    }

    private static Target target(ObjectNode pod, Query query) {
        return new Target(pod.path("metadata").path("namespace").asText(), pod.path("metadata").path("name").asText(),
                ContainerChoice.of(pod, query.get("container")));
    }

    private static Wanted wanted(Query query) {
        boolean terminal = query.flag("tty");
        // A TTY merges stderr into stdout.
        Wanted wanted = new Wanted(query.flag("stdin"), query.flag("stdout"), query.flag("stderr") && !terminal,
                terminal);
        if (!wanted.input() && !wanted.output() && !wanted.error()) {
            throw ApiStatus.badRequest("you must specify at least 1 of stdin, stdout, stderr");
        }
        return wanted;
    }

    /** Opens a session on a node. */
    private interface SessionOpener {
        Session on(String node) throws IOException;
    }

    private void relay(Exchange exchange, ObjectNode pod, Wanted wanted, SessionOpener opener) throws IOException {
        String node = PodNode.of(pod);
        // Do everything that can fail before the upgrade, while an HTTP error can still be sent.
        ChannelProtocol channels = exchange.wantsWebSocket() ? ChannelProtocol.choose(exchange) : null;
        String spdy = channels == null ? Upgrades.choose(exchange, SpdyClient.PROTOCOLS) : "";
        Session session = begin(opener, node);
        try {
            CommandClient client = channels != null
                    ? ChannelClient.accept(exchange, channels, wanted)
                    : SpdyClient.accept(exchange, spdy, wanted);
            // Closing the session unblocks a relay that is stuck writing stdin. Delay it, because the client's last
            // messages may still be queued.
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

    private static Session begin(SessionOpener opener, String node) {
        try {
            return opener.on(node);
        } catch (IOException e) {
            throw failure(e, node);
        }
    }

    private static RuntimeException failure(IOException cause, String node) {
        return cause instanceof NotRunningException
                ? ApiStatus.badRequest(String.valueOf(cause.getMessage()))
                : ApiStatus.internal("node " + node + " cannot be reached: " + cause.getMessage());
    }
}
