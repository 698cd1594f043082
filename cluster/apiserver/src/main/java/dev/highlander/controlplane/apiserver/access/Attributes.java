package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.request.RequestInfo;
import java.util.List;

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
    private static final String ONE = "metadata.name=";

    /** Creates attributes without a field selector. */
    public Attributes(String verb, String group, String resource, String subresource, String namespace, String name,
            String path) {
        this(verb, group, resource, subresource, namespace, name, path, "");
    }

    /** The attributes of a request. */
    public static Attributes of(RequestInfo request) {
        return switch (request) {
            case RequestInfo.Resource resource -> new Attributes(resource.verb(), resource.kind().group(),
                    resource.kind().plural(), resource.subresource(), resource.namespace(), name(resource), "",
                    resource.query().get("fieldSelector"));
            case RequestInfo.Remote remote when !remote.resource().isEmpty() -> new Attributes(remote.verb(),
                    remote.group(), remote.resource(), remote.subresource(), remote.namespace(), remote.name(), "",
                    remote.query().get("fieldSelector"));
            case RequestInfo.Remote remote -> new Attributes(remote.verb(), "", "", "", "", "", remote.path());
            case RequestInfo.NonResource path -> new Attributes(path.verb(), "", "", "", "", "", path.path());
        };
    }

    /** As in Kubernetes, a list or watch that selects only {@code metadata.name} is authorized for that name. */
    private static String name(RequestInfo.Resource resource) {
        String fields = resource.query().get("fieldSelector");
        return resource.name().isEmpty() && List.of("list", "watch").contains(resource.verb())
                && fields.startsWith(ONE) && fields.indexOf(',') < 0
                        ? fields.substring(ONE.length())
                        : resource.name();
    }
}
