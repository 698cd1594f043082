package dev.highlander.controlplane.apiserver.request;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request's verb and target, parsed from its method and URL. */
public sealed interface RequestInfo {
    /** The path as sent, decoded. */
    String path();

    /** The verb for authorization, such as {@code get}, {@code list} or {@code create}. */
    String verb();

    Query query();

    /** Whether this is a watch or a stream, to which the request timeout does not apply. */
    default boolean isLongRunning() {
        return verb().equals("watch") || (this instanceof Resource resource && switch (resource.subresource()) {
            case "log", "exec", "attach", "portforward", "proxy" -> true;
            default -> false;
        });
    }

    /**
     * A request for a resource or subresource.
     *
     * @param path the decoded path
     * @param verb the API verb
     * @param query the query
     * @param kind the kind
     * @param namespace the namespace; empty for cluster-wide requests and cluster-scoped kinds
     * @param name the object's name; empty for collections
     * @param subresource the subresource, or empty
     */
    record Resource(String path, String verb, Query query, Kind kind, String namespace, String name, String subresource)
            implements
                RequestInfo {
        /** The resource with its subresource as authorization and metrics name it: {@code pods/log}. */
        public String resourceAndSubresource() {
            return subresource.isEmpty() ? kind.plural() : kind.plural() + "/" + subresource;
        }
    }

    /**
     * A request for a non-resource URL, such as discovery or health, or for an unknown resource.
     *
     * @param path the decoded path
     * @param verb the lowercase HTTP method
     * @param query the query
     * @param missing why a resource path was not resolved; null for other paths
     */
    record NonResource(String path, String verb, Query query, @Nullable Missing missing) implements RequestInfo {}

    /**
     * A request for an aggregated API, parsed by URL conventions alone.
     *
     * @param path the decoded path
     * @param verb the API verb
     * @param query the query
     * @param group the API group
     * @param version the API version
     * @param resource the resource; empty for discovery
     * @param namespace the namespace, or empty
     * @param name the object's name; empty for collections
     * @param subresource the subresource, or empty
     */
    record Remote(String path, String verb, Query query, String group, String version, String resource,
            String namespace, String name, String subresource) implements RequestInfo {
        /** Parses a request whose path starts with {@code /apis/GROUP/VERSION} or {@code /api/VERSION} and is not served locally. */
        public static Remote of(NonResource request) {
            List<String> parts = Arrays.stream(request.path().substring(1).split("/", -1))
                    .filter(part -> !part.isEmpty()).toList();
            boolean core = parts.getFirst().equals("api");
            int prefix = core ? 2 : 3;
            if (parts.size() < prefix) {
                throw ApiStatus.noSuchResource(); // a segment was an encoded slash
            }
            List<String> rest = parts.subList(prefix, parts.size());
            boolean watchPath = rest.size() > 1 && rest.getFirst().equals("watch");
            if (watchPath) {
                rest = rest.subList(1, rest.size());
            }
            String namespace = "";
            if (rest.size() > 2 && rest.getFirst().equals("namespaces")
                    && !List.of("status", "finalize").contains(rest.get(2))) {
                namespace = rest.get(1);
                rest = rest.subList(2, rest.size());
            }
            String name = rest.size() > 1 ? rest.get(1) : "";
            String verb = watchPath
                    ? "watch"
                    : verb(request.verb(), name, name.isEmpty() && request.query().flag("watch"));
            return new Remote(request.path(), rest.isEmpty() ? request.verb() : verb,
                    request.query(), core ? "" : parts.get(1), parts.get(prefix - 1),
                    rest.isEmpty() ? "" : rest.getFirst(), namespace, name,
                    rest.size() > 2 ? rest.get(2) : "");
        }

        private static String verb(String method, String name, boolean watch) {
            return switch (method) {
                case "post" -> "create";
                case "put" -> "update";
                case "delete" -> name.isEmpty() ? "deletecollection" : "delete";
                case "get" -> watch ? "watch" : name.isEmpty() ? "list" : "get";
                default -> method;
            };
        }

        /** Any subresource may be a stream, so its timeout is left to the aggregated server. */
        @Override
        public boolean isLongRunning() {
            return verb.equals("watch") || !subresource.isEmpty();
        }
    }

    /** Why a resource path was not resolved. Kubernetes responds differently in each case. */
    enum Missing {
        /** The group is unknown: plain text 404. */
        GROUP,
        /** The group is known, the version or resource is not: a {@code Status}. */
        RESOURCE,
        /** The resource does not support the method: 405. */
        METHOD
    }
}
