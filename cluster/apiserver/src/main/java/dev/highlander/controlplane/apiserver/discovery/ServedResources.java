package dev.highlander.controlplane.apiserver.discovery;

import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import java.util.List;

/** Lists the resources of a group version. Kinds without verbs, which are only bodies of subresources, are excluded. */
final class ServedResources {
    private ServedResources() {}

    static List<Kind> at(Registry.Snapshot registry, GroupVersion groupVersion) {
        return registry.kinds().stream()
                .filter(kind -> kind.groupVersion().equals(groupVersion) && !kind.verbs().isEmpty())
                .toList();
    }
}
