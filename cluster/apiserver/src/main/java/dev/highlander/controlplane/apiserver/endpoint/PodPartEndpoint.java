package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.rules.PodParts;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.IOException;
import java.util.function.UnaryOperator;

/** The pod subresources {@code ephemeralcontainers} and {@code resize}. */
final class PodPartEndpoint {
    private final ObjectVerbs verbs;
    private final ObjectPresenter objects;
    private final ResultWriter results;

    PodPartEndpoint(ObjectVerbs verbs, ObjectPresenter objects, ResultWriter results) {
        this.verbs = verbs;
        this.objects = objects;
        this.results = results;
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        Kind pods = request.kind();
        switch (request.verb()) {
            case "get" -> {
                var representation = ResultWriter.representation(exchange, request.query().flag("pretty"));
                response.send(200, representation.encoding().mediaType(), objects.present(pods,
                        verbs.get(pods, request.namespace(), request.name()), representation));
            }
            case "update" -> {
                WriteRequest write = WriteRequests.read(request, registry, user, exchange, "UpdateOptions");
                ObjectNode wanted = WriteRequests.decode(write, exchange);
                change(write, _ -> wanted, exchange, response);
            }
            case "patch" -> {
                PatchType form = PatchType.of(exchange, pods);
                WriteRequest write = WriteRequests.patch(request, registry, user, exchange, form);
                if (form == PatchType.APPLY) {
                    ObjectNode wanted = ApplyBodies.read(write, pods, exchange);
                    change(write, _ -> wanted, exchange, response);
                } else {
                    RequestedPatch patch = RequestedPatch.read(form, exchange, pods);
                    change(write, old -> RequestBodies.convert(pods, patch.apply(old), write), exchange, response);
                }
            }
            default -> throw ApiStatus.methodNotAllowed();
        }
    }

    private void change(WriteRequest write, UnaryOperator<ObjectNode> update, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        results.send(write, verbs.modify(write, old -> {
            ObjectNode wanted = update.apply(old.deepCopy());
            ObjectVerbs.checkName(write, wanted);
            String version = Metadata.of(wanted).resourceVersion();
            if (!version.isEmpty() && !version.equals(Metadata.of(old).resourceVersion())) {
                throw ApiStatus.conflict("", "pods", write.name(), ObjectVerbs.MODIFIED);
            }
            return PodParts.take(write.subresource(), old, wanted);
        }), exchange, response);
    }
}
