package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.fields.FieldOwnership;
import dev.highlander.controlplane.apiserver.fields.FieldSet;
import dev.highlander.controlplane.apiserver.fields.Owner;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.IOException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;

/** Parses the options and the body of a mutating request. */
final class WriteRequests {
    private WriteRequests() {}

    /** Parses a create or update request. {@code optionsKind} is, for example, {@code CreateOptions}. */
    static WriteRequest read(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            String optionsKind) {
        return write(request, registry, user,
                WriteOptions.read(request.query(), optionsKind, exchange.header("User-Agent")));
    }

    /** Parses a patch request. */
    static WriteRequest patch(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            PatchType form) {
        return write(request, registry, user,
                WriteOptions.readPatch(request.query(), form == PatchType.APPLY, exchange.header("User-Agent")));
    }

    private static WriteRequest write(RequestInfo.Resource request, Registry.Snapshot registry, User user,
            WriteOptions options) {
        return new WriteRequest(registry, request.kind(), request.namespace(), request.name(), request.subresource(),
                user, options, new ArrayList<>());
    }

    /** Describes a delete request. Its options come from {@link #deleteOptions}. */
    static WriteRequest deletion(RequestInfo.Resource request, Registry.Snapshot registry, User user) {
        return new WriteRequest(registry, request.kind(), request.namespace(), request.name(), "", user,
                WriteOptions.NONE,
                new ArrayList<>());
    }

    /** Describes a connect or eviction request for admission. */
    static WriteRequest connection(RequestInfo.Resource request, Registry.Snapshot registry, User user) {
        return write(request, registry, user, WriteOptions.NONE);
    }

    static DeleteOptions deleteOptions(RequestInfo.Resource request, Exchange exchange) throws IOException {
        return DeleteOptions.read(request.query(), RequestBodies.raw(exchange));
    }

    /** Decodes the body, and checks that its namespace matches the URL's. */
    static ObjectNode decode(WriteRequest write, Exchange exchange) throws IOException {
        ObjectNode object = RequestBodies.decode(write.kind(), exchange, write);
        checkNamespace(write, object);
        return object;
    }

    /** Sets the managedFields of an object that is returned but not stored. */
    static void updateManagedFields(WriteRequest write, ObjectNode object, Schema schema, InstantSource clock) {
        Owner owner = new Owner(write.options().fieldManager(), Owner.Operation.UPDATE,
                object.path("apiVersion").asText(), write.subresource());
        new FieldOwnership(schema, FieldSet.EMPTY).update(null, object, owner,
                clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    static void checkNamespace(WriteRequest write, ObjectNode object) {
        String namespace = Metadata.of(object).namespace();
        if (!write.kind().namespaced()) {
            // Tools put one namespace on all the objects of a manifest.
            Metadata.of(object).node().remove("namespace");
        } else if (!namespace.isEmpty() && !namespace.equals(write.namespace())) {
            throw ApiStatus.badRequest(
                    "the namespace of the provided object does not match the namespace sent on the request");
        }
    }
}
