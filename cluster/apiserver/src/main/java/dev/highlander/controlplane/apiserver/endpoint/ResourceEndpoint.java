package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.fairness.BackgroundWork;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ComputedObjects;
import dev.highlander.controlplane.apiserver.objects.Listing;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.present.ListPresenter;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter.IncludeObject;
import dev.highlander.controlplane.apiserver.present.Representation;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Serves resource requests: runs the API verb and encodes the result in the negotiated representation. */
final class ResourceEndpoint {
    private final ObjectVerbs verbs;
    private final BackgroundWork background;
    private final WatchEndpoint watches;
    private final Subresources subresources;
    private final ObjectPresenter objects;
    private final ListPresenter lists;
    private final ResultWriter results;
    private final List<ComputedObjects> computed;

    ResourceEndpoint(ObjectVerbs verbs, BackgroundWork background, WatchEndpoint watches, Subresources subresources,
            ObjectPresenter objects,
            ListPresenter lists, ResultWriter results, List<ComputedObjects> computed) {
        this.computed = List.copyOf(computed);
        this.verbs = verbs;
        this.background = background;
        this.watches = watches;
        this.subresources = subresources;
        this.objects = objects;
        this.lists = lists;
        this.results = results;
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        Kind kind = request.kind();
        if (kind.strategy().deprecation() != null) {
            response.warnings(List.of(kind.strategy().deprecation()));
        }
        if (subresources.handles(request)) {
            subresources.handle(request, registry, user, exchange, response);
            return;
        }
        // Negotiate first, so that a request that fails with 406 has no effect.
        Representation representation = ResultWriter.representation(exchange, request.query().flag("pretty"));
        for (ComputedObjects made : computed) {
            if (made.answers(request)) {
                send(request, made, registry, representation, response);
                return;
            }
        }
        switch (request.verb()) {
            case "get" -> response.send(200, representation.encoding().mediaType(),
                    objects.present(kind, verbs.get(kind, request.namespace(), request.name()), representation));
            case "list" -> sendList(request, verbs.list(kind, request.namespace(), ListOptions.read(request, false)),
                    representation, response);
            case "watch" -> watches.handle(request, exchange, response, representation);
            case "create" -> {
                WriteRequest write = WriteRequests.read(request, registry, user, exchange, "CreateOptions");
                response.warnings(write.warnings());
                results.send(write, verbs.create(write, WriteRequests.decode(write, exchange)), exchange, response);
            }
            case "update" -> {
                WriteRequest write = WriteRequests.read(request, registry, user, exchange, "UpdateOptions");
                response.warnings(write.warnings());
                results.send(write, verbs.update(write, WriteRequests.decode(write, exchange)), exchange, response);
            }
            case "patch" -> patch(request, registry, user, exchange, response);
            case "delete" -> {
                WriteRequest write = WriteRequests.deletion(request, registry, user);
                results.send(write, verbs.delete(write, WriteRequests.deleteOptions(request, exchange)), exchange,
                        response);
            }
            case "deletecollection" -> {
                WriteRequest write = WriteRequests.deletion(request, registry, user);
                sendList(request, verbs.deleteCollection(write, ListOptions.read(request, false),
                        WriteRequests.deleteOptions(request, exchange), background.bulk()), representation, response);
            }
            default -> throw ApiStatus.methodNotAllowed();
        }
    }

    private void send(RequestInfo.Resource request, ComputedObjects made, Registry.Snapshot registry,
            Representation representation, ResponseWriter response) throws IOException {
        switch (request.verb()) {
            case "list" -> sendList(request, made.list(request, registry), representation, response);
            case "get" -> response.send(200, representation.encoding().mediaType(),
                    objects.present(request.kind(), made.find(request).getFirst(), representation));
            default -> throw ApiStatus.methodNotAllowed();
        }
    }

    private void patch(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response) throws IOException {
        PatchType form = PatchType.of(exchange, request.kind());
        WriteRequest write = WriteRequests.patch(request, registry, user, exchange, form);
        response.warnings(write.warnings());
        if (form == PatchType.APPLY) {
            results.send(write, verbs.apply(write, ApplyBodies.read(write, write.kind(), exchange)), exchange,
                    response);
            return;
        }
        RequestedPatch patch = RequestedPatch.read(form, exchange, write.kind());
        results.send(write, verbs.modify(write, old -> {
            ObjectNode patched = RequestBodies.convert(write.kind(), patch.apply(old), write);
            ObjectVerbs.checkName(write, patched);
            WriteRequests.checkNamespace(write, patched);
            return patched;
        }), exchange, response);
    }

    private void sendList(RequestInfo.Resource request, Listing listing, Representation representation,
            ResponseWriter response)
            throws IOException {
        IncludeObject include = IncludeObject.of(request.query().get("includeObject"));
        String mediaType = representation.encoding().mediaType();
        long size = ListPresenter.estimate(listing);
        if (!ResponseWriter.isLarge(size)) {
            ByteArrayOutputStream out = new ByteArrayOutputStream((int) size + 1024);
            lists.write(listing, representation, include, out);
            response.send(200, mediaType, out.toByteArray());
            return;
        }
        // Do not close on failure: a truncated list must not look complete.
        OutputStream out = response.large(200, mediaType);
        lists.write(listing, representation, include, out);
        out.close();
    }
}
