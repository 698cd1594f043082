package dev.highlander.controlplane.apiserver.request;

import dev.highlander.controlplane.apiserver.kinds.Kind;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a request asks for. */
public sealed interface RequestInfo {
    /** The path as sent, decoded. */
    String path();

    /** Kubernetes' word for what is asked, for authorization: {@code get}, {@code list}, {@code create}, … */
    String verb();

    /** The query. */
    Query query();

    /** Whether answering goes on for as long as the client likes: watches and streams. */
    default boolean isLongRunning() {
        return verb().equals("watch") || (this instanceof Resource resource && switch (resource.subresource()) {
            case "log", "exec", "attach", "portforward", "proxy" -> true;
            default -> false;
        });
    }

    /**
     * A resource or one of its subresources.
     *
     * @param path the path
     * @param verb what is asked
     * @param query the query
     * @param kind the kind
     * @param namespace the namespace; empty for cluster-wide requests and kinds
     * @param name the object's name; empty for collections
     * @param subresource the subresource; empty if none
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
     * Anything else: discovery, health, documents.
     *
     * @param path the path
     * @param verb the method in lower case
     * @param query the query
     * @param missing why nothing is at this path although it is below {@code /api} or {@code /apis}, or null if something may be
     */
    record NonResource(String path, String verb, Query query, @Nullable Missing missing) implements RequestInfo {}

    /**
     * Something that another server serves, told apart by the rules of Kubernetes' paths alone.
     *
     * @param path the path, decoded
     * @param verb what is asked
     * @param query the query
     * @param group the group
     * @param version the version
     * @param resource the resource; empty for the API's own documents
     * @param namespace the namespace; empty if none
     * @param name the object's name; empty for collections
     * @param subresource the subresource; empty if none
     */
    record Remote(String path, String verb, Query query, String group, String version, String resource,
            String namespace, String name, String subresource) implements RequestInfo {
        /** What a request is that this server has nothing for; its path begins with {@code /apis/GROUP/VERSION}. */
        public static Remote of(NonResource request) {
            List<String> parts = Arrays.stream(request.path().substring(1).split("/", -1))
                    .filter(part -> !part.isEmpty()).toList();
            List<String> rest = parts.subList(3, parts.size());
            boolean watch = request.query().flag("watch") || (rest.size() > 1 && rest.getFirst().equals("watch"));
            if (rest.size() > 1 && rest.getFirst().equals("watch")) {
                rest = rest.subList(1, rest.size());
            }
            String namespace = "";
            if (rest.size() > 2 && rest.getFirst().equals("namespaces")) {
                namespace = rest.get(1);
                rest = rest.subList(2, rest.size());
            }
            String name = rest.size() > 1 ? rest.get(1) : "";
            return new Remote(request.path(), rest.isEmpty() ? request.verb() : verb(request.verb(), name, watch),
                    request.query(), parts.get(1), parts.get(2), rest.isEmpty() ? "" : rest.getFirst(), namespace, name,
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

        /** How long a part of an object is spoken to is for its server to say. */
        @Override
        public boolean isLongRunning() {
            return verb.equals("watch") || !subresource.isEmpty();
        }
    }

    /** Why a path below {@code /api} or {@code /apis} leads nowhere; Kubernetes answers these differently. */
    enum Missing {
        /** The group is unknown: plain text 404. */
        GROUP,
        /** The group is known, the version or resource is not: a {@code Status}. */
        RESOURCE,
        /** The resource is known, the method does not go with it: 405. */
        METHOD
    }
}
