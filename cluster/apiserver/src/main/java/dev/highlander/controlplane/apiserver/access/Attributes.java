package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.request.RequestInfo;

/**
 * What is asked, as far as permission depends on it.
 *
 * @param verb Kubernetes' word, or the method in lower case for a path that is no resource
 * @param group the group; empty for the core group and for paths
 * @param resource the resource; empty for paths
 * @param subresource the subresource; empty if none
 * @param namespace the namespace; empty if none
 * @param name the object; empty if none
 * @param path the path, if it is no resource; else empty
 * @param fields the field selector of a list or watch; empty if none
 */
public record Attributes(String verb, String group, String resource, String subresource, String namespace, String name,
        String path, String fields) {
    private static final String ONE = "metadata.name=";

    /** The same without a field selector. */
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

    /** Whoever lists or watches the one object of a name asks for no more than that, as in Kubernetes. */
    private static String name(RequestInfo.Resource resource) {
        String fields = resource.query().get("fieldSelector");
        return resource.name().isEmpty() && fields.startsWith(ONE) && fields.indexOf(',') < 0
                ? fields.substring(ONE.length())
                : resource.name();
    }
}
