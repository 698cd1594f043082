package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import java.util.List;

/**
 * The target, user and options of a mutating request.
 *
 * @param registry the request's snapshot of the served kinds
 * @param kind the kind
 * @param namespace the namespace; empty for cluster-scoped kinds
 * @param name the name in the URL; empty for a creation
 * @param subresource the subresource, or empty
 * @param user the requesting user
 * @param options the write options
 * @param warnings collects warnings for the client
 */
public record WriteRequest(Registry.Snapshot registry, Kind kind, String namespace, String name, String subresource,
        User user, WriteOptions options, List<String> warnings) {}
