package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.streams.LogSocket;
import dev.highlander.controlplane.apiserver.streams.PodLogs;
import java.io.IOException;
import java.io.InputStream;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** The pod subresources {@code log}, {@code binding} and {@code eviction}. */
final class PodEndpoint {
    private final ObjectVerbs verbs;
    private final PodLogs logs;
    private final LogArchiveEndpoint archive;
    private final InstantSource clock;
    private final Evictions evictions;

    PodEndpoint(ObjectVerbs verbs, PodLogs logs, LogArchiveEndpoint archive, InstantSource clock) {
        this.verbs = verbs;
        this.logs = logs;
        this.archive = archive;
        this.clock = clock;
        this.evictions = new Evictions(verbs, clock);
    }

    /** Streams a container's log to the client. */
    void log(RequestInfo.Resource request, Exchange exchange, ResponseWriter response) throws IOException {
        Kind pods = request.kind();
        ObjectNode pod = LogArchiveEndpoint.serves(request)
                ? null
                : ObjectCodec.decode(verbs.get(pods, request.namespace(), request.name()), pods);
        // Drain the request body, or a client disconnect goes unnoticed.
        RequestBodies.read(exchange);
        if (exchange.method().equals("HEAD")) {
            response.send(200, "text/plain", new byte[0]);
            return;
        }
        boolean follow = request.query().flag("follow");
        try (InputStream text = pod == null ? archive.open(request) : logs.open(pod, request.query());
                Exchange.Stream stream = logStream(follow, exchange, response)) {
            PodLogs.copy(text, follow, exchange, stream);
        }
    }

    private static Exchange.Stream logStream(boolean follow, Exchange exchange, ResponseWriter response)
            throws IOException {
        if (exchange.wantsWebSocket()) {
            response.upgraded();
            return LogSocket.accept(exchange);
        }
        return follow ? response.live(200, "text/plain") : response.stream(200, "text/plain");
    }

    /** Assigns a pod to a node, once. */
    void bind(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        Kind bindings = kind(registry, "Binding");
        WriteRequest given = WriteRequests.read(request, registry, user, exchange, "CreateOptions");
        ObjectNode binding = RequestBodies.decode(bindings, exchange, given);
        String name = request.subresource().isEmpty() ? Metadata.of(binding).name() : request.name();
        if (request.subresource().isEmpty()) {
            // Policies and webhooks may name only the deprecated resource, which the write below does not match.
            verbs.admit(new WriteRequest(registry, request.kind(), request.namespace(), name, "", user, given.options(),
                    given.warnings()), true, binding);
        }
        String node = binding.path("target").path("name").asText();
        checkTarget(binding.path("target"), name);
        WriteRequest write = new WriteRequest(registry, kind(registry, "Pod"), request.namespace(), name, "binding",
                user,
                given.options(), given.warnings());
        verbs.modify(write, pod -> bound(pod, name, node, Metadata.of(binding)));
        created(response);
    }

    /** Deletes a pod unless a disruption budget forbids it. */
    void evict(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        evictions.evict(request, registry, user, RequestBodies.raw(exchange));
        created(response);
    }

    private ObjectNode bound(ObjectNode pod, String name, String node, Metadata binding) {
        if (!binding.uid().isEmpty() && !binding.uid().equals(Metadata.of(pod).uid())) {
            throw ApiStatus.conflict("", "pods", name, "Precondition failed: UID in precondition: " + binding.uid()
                    + ", UID in object meta: " + Metadata.of(pod).uid());
        }
        if (Metadata.of(pod).isDeleting()) {
            throw conflict(name, "pod " + name + " is being deleted, cannot be assigned to a host");
        }
        String present = pod.path("spec").path("nodeName").asText();
        if (!present.isEmpty()) {
            throw conflict(name, "pod " + name + " is already assigned to node \"" + present + "\"");
        }
        if (!pod.path("spec").path("schedulingGates").isEmpty()) {
            throw conflict(name, "pod " + name + " has non-empty .spec.schedulingGates");
        }
        pod.withObject("/spec").put("nodeName", node);
        for (Map.Entry<String, JsonNode> annotation : binding.node().path("annotations").properties()) {
            pod.withObject("/metadata/annotations").set(annotation.getKey(), annotation.getValue());
        }
        condition(pod, "PodScheduled");
        return pod;
    }

    /** Replaces a pod condition with a true one, timestamped now. */
    private ObjectNode condition(ObjectNode pod, String type) {
        ArrayNode conditions = pod.withObject("/status").withArray("/conditions");
        for (int i = conditions.size() - 1; i >= 0; i--) {
            if (conditions.path(i).path("type").asText().equals(type)) {
                conditions.remove(i);
            }
        }
        return conditions.addObject()
                .putNull("lastProbeTime")
                .put("lastTransitionTime", clock.instant().truncatedTo(ChronoUnit.SECONDS).toString())
                .put("status", "True")
                .put("type", type);
    }

    private static void checkTarget(JsonNode target, String name) {
        Problems problems = new Problems();
        String kind = target.path("kind").asText();
        if (!kind.isEmpty() && !kind.equals("Node")) {
            problems.notSupported(FieldPath.of("target", "kind"), target.path("kind"), List.of("Node", "<empty>"));
        }
        if (target.path("name").asText().isEmpty()) {
            problems.required(FieldPath.of("target", "name"), "");
        }
        if (!problems.isEmpty()) {
            throw ApiStatus.invalid("", "Binding", name, problems.all());
        }
    }

    private static RuntimeException conflict(String pod, String why) {
        return ApiStatus.conflict("", "pods/binding", pod, why);
    }

    private static Kind kind(Registry.Snapshot registry, String kind) {
        Kind found = registry.findByKind(new GroupVersion("", "v1"), kind);
        if (found == null) {
            throw new IllegalStateException("the registry has no " + kind);
        }
        return found;
    }

    private static void created(ResponseWriter response) throws IOException {
        ObjectNode status = Json.object().put("kind", "Status").put("apiVersion", "v1");
        status.putObject("metadata");
        response.send(201, "application/json", Json.bytes(status.put("status", "Success").put("code", 201)));
    }
}
