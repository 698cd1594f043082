package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.apiserver.streams.PodCommands;
import dev.highlander.controlplane.apiserver.streams.PodPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The streaming pod subresources {@code exec}, {@code attach} and {@code portforward}. */
final class PodStreamEndpoint {
    private final ObjectVerbs verbs;
    private final PodCommands commands;
    private final PodPorts ports;

    PodStreamEndpoint(ObjectVerbs verbs, NodeStreams nodes) {
        this.verbs = verbs;
        this.commands = new PodCommands(nodes);
        this.ports = new PodPorts(nodes);
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        ObjectNode pod = ObjectCodec.decode(verbs.get(request.kind(), request.namespace(), request.name()),
                request.kind());
        verbs.admit(WriteRequests.connection(request, registry, user), false, ConnectOptions.options(request));
        // Some clients send an empty body, which must be consumed before the upgrade.
        RequestBodies.read(exchange);
        if (isSignal(request, exchange)) {
            long pid = commands.signal(pod, request.query());
            response.send(200, "text/plain", Long.toString(pid).getBytes(StandardCharsets.UTF_8));
            return;
        }
        try {
            switch (request.subresource()) {
                case "exec" -> commands.exec(pod, request.query(), exchange);
                case "attach" -> commands.attach(pod, request.query(), exchange);
                case "portforward" -> ports.forward(pod, request.query(), exchange);
                default -> throw new IllegalArgumentException(request.subresource());
            }
            response.upgraded();
        } catch (IOException e) {
            response.upgraded();
            throw e;
        }
    }

    /** Our extension of {@code exec}: a POST with a {@code signal} instead of a command. Whoever may exec could run {@code kill} anyway. */
    private static boolean isSignal(RequestInfo.Resource request, Exchange exchange) {
        return request.subresource().equals("exec") && exchange.method().equals("POST")
                && request.query().has("signal") && !request.query().has("command");
    }
}
