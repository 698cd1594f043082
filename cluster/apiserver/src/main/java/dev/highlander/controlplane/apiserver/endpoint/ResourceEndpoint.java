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
    private final Results results;
    private final List<ComputedObjects> computed;

    ResourceEndpoint(ObjectVerbs verbs, BackgroundWork background, WatchEndpoint watches, Subresources subresources,
            ObjectPresenter objects,
            ListPresenter lists, Results results, List<ComputedObjects> computed) {
        this.computed = List.copyOf(computed);
        this.verbs = verbs;
        this.background = background;
        this.watches = watches;
        this.subresources = subresources;
        this.objects = objects;
        this.lists = lists;
        this.results = results;
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange, Answer answer)
            throws IOException {
        Kind kind = request.kind();
        if (kind.strategy().deprecation() != null) {
            answer.warnings(List.of(kind.strategy().deprecation()));
        }
        if (subresources.handles(request)) {
            subresources.handle(request, registry, user, exchange, answer);
            return;
        }
        // Negotiate first, so that a request that fails with 406 has no effect.
        Representation representation = Results.representation(exchange, request.query().flag("pretty"));
        for (ComputedObjects made : computed) {
            if (made.answers(request)) {
                send(request, made, registry, representation, answer);
                return;
            }
        }
        switch (request.verb()) {
            case "get" -> answer.send(200, representation.encoding().mediaType(),
                    objects.present(kind, verbs.get(kind, request.namespace(), request.name()), representation));
            case "list" -> sendList(request, verbs.list(kind, request.namespace(), ListOptions.read(request, false)),
                    representation, answer);
            case "watch" -> watches.handle(request, exchange, answer, representation);
            case "create" -> {
                WriteRequest write = Writes.read(request, registry, user, exchange, "CreateOptions");
                answer.warnings(write.warnings());
                results.send(write, verbs.create(write, Writes.decode(write, exchange)), exchange, answer);
            }
            case "update" -> {
                WriteRequest write = Writes.read(request, registry, user, exchange, "UpdateOptions");
                answer.warnings(write.warnings());
                results.send(write, verbs.update(write, Writes.decode(write, exchange)), exchange, answer);
            }
            case "patch" -> patch(request, registry, user, exchange, answer);
            case "delete" -> {
                WriteRequest write = Writes.deletion(request, registry, user);
                results.send(write, verbs.delete(write, Writes.deleteOptions(request, exchange)), exchange, answer);
            }
            case "deletecollection" -> {
                WriteRequest write = Writes.deletion(request, registry, user);
                sendList(request, verbs.deleteCollection(write, ListOptions.read(request, false),
                        Writes.deleteOptions(request, exchange), background.bulk()), representation, answer);
            }
            default -> throw ApiStatus.methodNotAllowed();
        }
    }

    private void send(RequestInfo.Resource request, ComputedObjects made, Registry.Snapshot registry,
            Representation representation, Answer answer) throws IOException {
        switch (request.verb()) {
            case "list" -> sendList(request, made.list(request, registry), representation, answer);
            case "get" -> answer.send(200, representation.encoding().mediaType(),
                    objects.present(request.kind(), made.find(request).getFirst(), representation));
            default -> throw ApiStatus.methodNotAllowed();
        }
    }

    private void patch(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            Answer answer) throws IOException {
        PatchForm form = PatchForm.of(exchange, request.kind());
        WriteRequest write = Writes.patch(request, registry, user, exchange, form);
        answer.warnings(write.warnings());
        if (form == PatchForm.APPLY) {
            results.send(write, verbs.apply(write, Configurations.read(write, write.kind(), exchange)), exchange,
                    answer);
            return;
        }
        RequestedPatch patch = RequestedPatch.read(form, exchange, write.kind());
        results.send(write, verbs.modify(write, old -> {
            ObjectNode patched = Bodies.convert(write.kind(), patch.apply(old), write);
            ObjectVerbs.checkName(write, patched);
            Writes.checkNamespace(write, patched);
            return patched;
        }), exchange, answer);
    }

    private void sendList(RequestInfo.Resource request, Listing listing, Representation representation, Answer answer)
            throws IOException {
        IncludeObject include = IncludeObject.of(request.query().get("includeObject"));
        String mediaType = representation.encoding().mediaType();
        long size = ListPresenter.estimate(listing);
        if (!Answer.isLarge(size)) {
            ByteArrayOutputStream out = new ByteArrayOutputStream((int) size + 1024);
            lists.write(listing, representation, include, out);
            answer.send(200, mediaType, out.toByteArray());
            return;
        }
        // Do not close on failure: a truncated list must not look complete.
        OutputStream out = answer.large(200, mediaType);
        lists.write(listing, representation, include, out);
        out.close();
    }
}
