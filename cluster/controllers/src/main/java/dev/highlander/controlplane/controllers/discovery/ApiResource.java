package dev.highlander.controlplane.controllers.discovery;

import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.util.Set;

/**
 * A discovered API resource, in its preferred version.
 *
 * @param group the API group; empty for the core group
 * @param plural the resource's name in paths
 * @param verbs the supported verbs
 */
public record ApiResource(String group, String version, String plural, String kind, boolean namespaced,
        Set<String> verbs) {
    public ApiResource {
        verbs = Set.copyOf(verbs);
    }

    /** {@code group/version}, or the version alone for the core group. */
    public String apiVersion() {
        return group.isEmpty() ? version : group + "/" + version;
    }

    /** {@code plural.group}, as Kubernetes writes resources in messages; {@code plural.} for the core group. */
    public String qualifiedName() {
        return plural + "." + group;
    }

    /** Whether the resource supports the verb. */
    public boolean can(String verb) {
        return verbs.contains(verb);
    }

    /**
     * Returns the collection's path.
     *
     * @param namespace empty for all namespaces or a cluster-scoped resource
     */
    public String path(String namespace) {
        return (group.isEmpty() ? "/api/" : "/apis/") + apiVersion()
                + (namespace.isEmpty() ? "" : "/namespaces/" + namespace) + "/"
                + plural;
    }

    /** Describes the resource for fabric8's generic operations. */
    public ResourceDefinitionContext context() {
        return new ResourceDefinitionContext.Builder().withGroup(group).withVersion(version).withPlural(plural)
                .withKind(kind)
                .withNamespaced(namespaced).build();
    }
}
