package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/**
 * A resource and its selectors, from which list and watch URLs are built.
 *
 * @param server the API server's URL without a trailing slash; empty until it is known
 * @param group the group and version path, such as {@code /apis/apps/v1}
 * @param namespace the namespace; empty for all
 * @param plural the resource name
 * @param labels a label selector; empty for all objects
 * @param fields a field selector; empty for all objects
 * @param metadataOnly whether to request only the objects' metadata
 */
record ResourceQuery(String server, String group, String namespace, String plural, String labels, String fields,
        boolean metadataOnly) {
    /** All objects of a type. */
    static ResourceQuery of(Class<? extends HasMetadata> type) {
        return of(HasMetadata.getApiVersion(type), HasMetadata.getPlural(type));
    }

    /** All objects of a resource. */
    static ResourceQuery of(String apiVersion, String plural) {
        String group = (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion;
        return new ResourceQuery("", group, "", plural, "", "", false);
    }

    ResourceQuery at(String url) {
        String trimmed = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
        return new ResourceQuery(trimmed, group, namespace, plural, labels, fields, metadataOnly);
    }

    ResourceQuery in(String onlyNamespace) {
        return new ResourceQuery(server, group, onlyNamespace, plural, labels, fields, metadataOnly);
    }

    ResourceQuery withLabel(String key, String value) {
        return new ResourceQuery(server, group, namespace, plural, and(labels, key, value), fields, metadataOnly);
    }

    ResourceQuery withLabel(String key) {
        return new ResourceQuery(server, group, namespace, plural, labels.isEmpty() ? key : labels + "," + key, fields,
                metadataOnly);
    }

    ResourceQuery withField(String path, String value) {
        return new ResourceQuery(server, group, namespace, plural, labels, and(fields, path, value), metadataOnly);
    }

    ResourceQuery withMetadataOnly() {
        return new ResourceQuery(server, group, namespace, plural, labels, fields, true);
    }

    /** The Accept header. A server without PartialObjectMetadata sends whole objects, which work too. */
    String accept() {
        return metadataOnly ? PartialMetadata.ACCEPT : "application/json";
    }

    String acceptForList() {
        return metadataOnly ? PartialMetadata.ACCEPT_LIST : "application/json";
    }

    /**
     * The URL of one list page.
     *
     * @param next the continue token; empty for the first page
     * @param part a shard selector; empty for everything
     * @param exactly the exact resourceVersion to list at; empty for the latest
     */
    URI page(int limit, String next, String part, String exactly) {
        String from = next.isEmpty()
                ? exactly.isEmpty() ? "" : "&resourceVersionMatch=Exact&resourceVersion=" + encode(exactly)
                : "&continue=" + encode(next);
        return uri("limit=" + limit + from + parameter("shardSelector", part));
    }

    /** The URL of a watch from a resourceVersion. {@code part} is a shard selector, or empty. */
    URI watch(String revision, int seconds, String part) {
        return uri("watch=true&allowWatchBookmarks=true&resourceVersion=" + encode(revision) + "&timeoutSeconds="
                + seconds + parameter("shardSelector", part));
    }

    private URI uri(String query) {
        return URI.create(server + group + (namespace.isEmpty() ? "" : "/namespaces/" + namespace) + "/" + plural + "?"
                + query + parameter("labelSelector", labels) + parameter("fieldSelector", fields));
    }

    private static String parameter(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + encode(value);
    }

    private static String and(String selector, String key, String value) {
        return (selector.isEmpty() ? "" : selector + ",") + key + "=" + value;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** The informer's name in logs. */
    @Override
    public String toString() {
        return plural + (namespace.isEmpty() ? "" : " in " + namespace) + (labels.isEmpty() ? "" : " with " + labels)
                + (fields.isEmpty() ? "" : " with " + fields);
    }
}
