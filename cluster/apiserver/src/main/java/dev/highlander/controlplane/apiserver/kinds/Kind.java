package dev.highlander.controlplane.apiserver.kinds;

import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes one served resource in one API version.
 *
 * @param groupVersion its API group and version
 * @param names its kind and resource names
 * @param scope namespaced or cluster-scoped
 * @param verbs the supported verbs; empty for kinds that are only bodies of subresources
 * @param subresources its subresources by name
 * @param schema its schema
 * @param strategy its create, update and delete behaviour
 * @param printer its Table conversion
 * @param selectableFields the paths for field selectors, in addition to {@code metadata.name} and
 *     {@code metadata.namespace}
 * @param scale the paths for the scale subresource, or null if there is none
 * @param nameRule the format of object names
 * @param storage its collection and storage version
 * @param custom whether a CRD defines it
 */
public record Kind(GroupVersion groupVersion, Names names, Scope scope, Set<Verb> verbs,
        Map<String, Subresource> subresources, Schema schema, Strategy strategy, Printer printer,
        List<String> selectableFields, @Nullable ScalePaths scale, NameRule nameRule, Storage storage, boolean custom) {
    /** The group; empty for the core group. */
    public String group() {
        return groupVersion.group();
    }

    public String version() {
        return groupVersion.version();
    }

    /** The resource name in URLs. */
    public String plural() {
        return names.plural();
    }

    public boolean namespaced() {
        return scope == Scope.NAMESPACED;
    }

    /** Whether the kind has a status subresource. */
    public boolean hasStatus() {
        return subresources.containsKey(Subresource.STATUS);
    }
}
