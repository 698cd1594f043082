package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.selector.FieldSelector;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.regex.Pattern;
import dev.highlander.controlplane.apiserver.request.RequestInfo;

/**
 * The attributes of a request that authorization depends on.
 *
 * @param verb the API verb, or the lowercase HTTP method for a non-resource URL
 * @param group the API group; empty for the core group and non-resource URLs
 * @param resource the resource; empty for non-resource URLs
 * @param subresource the subresource, or empty
 * @param namespace the namespace, or empty
 * @param name the object's name, or empty
 * @param path the non-resource URL, or empty
 * @param fields the field selector of a list or watch, or empty
 */
public record Attributes(String verb, String group, String resource, String subresource, String namespace, String name,
        String path, String fields) {
    private static final Pattern WATCH_PATH = Pattern.compile("/(api|apis/[^/]+)/[^/]+/watch/");

    /** Creates attributes without a field selector. */
    public Attributes(String verb, String group, String resource, String subresource, String namespace, String name,
            String path) {
        this(verb, group, resource, subresource, namespace, name, path, "");
    }

    /** The attributes of a request. */
    public static Attributes of(RequestInfo request) {
        return switch (request) {
            case RequestInfo.Resource resource -> ofResource(request, resource.kind().group(), resource.kind().plural(),
                    resource.subresource(), resource.namespace(), resource.name());
            case RequestInfo.Remote remote when !remote.resource().isEmpty() -> ofResource(request, remote.group(),
                    remote.resource(), remote.subresource(), remote.namespace(), remote.name());
            // A resource that is not served is authorized like one that is.
            case RequestInfo.NonResource path when path.missing() != null -> of(RequestInfo.Remote.of(path));
            case RequestInfo.Remote _,RequestInfo.NonResource _ ->
                new Attributes(request.verb(), "", "", "", "", "", request.path());
        };
    }

    /**
     * As in Kubernetes, a Namespace is in its own namespace, and a list or watch that selects one {@code metadata.name}
     * is authorized for that name. Selectors do not count on the deprecated paths with {@code /watch/}.
     */
    private static Attributes ofResource(RequestInfo request, String group, String resource, String subresource,
            String namespace, String name) {
        boolean selects = name.isEmpty() && (request.verb().equals("list")
                || (request.verb().equals("watch") && !WATCH_PATH.matcher(request.path()).lookingAt()));
        String fields = selects ? request.query().get("fieldSelector") : "";
        return new Attributes(request.verb(), group, resource, subresource,
                resource.equals("namespaces") && namespace.isEmpty() ? name : namespace,
                selects ? selected(fields, "metadata.name") : name, "", fields);
    }

    /** The value that a field selector requires of a field; empty if it requires none, or is malformed. */
    static String selected(String selector, String field) {
        try {
            return FieldSelector.parse(selector, _ -> true).pinned(field);
        } catch (StatusException _) {
            return ""; // the endpoint reports the error, if the user may list everything
        }
    }

    /** The resource as a role names it: {@code pods} or {@code pods/log}. */
    public String resourceAndSubresource() {
        return subresource.isEmpty() ? resource : resource + "/" + subresource;
    }
}
