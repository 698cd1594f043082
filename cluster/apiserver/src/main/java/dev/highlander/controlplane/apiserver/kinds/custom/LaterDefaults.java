package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import java.util.List;

/**
 * Does nothing.
 *
 * @deprecated the kinds of {@link CustomKinds} prune and default stored objects themselves
 */
@Deprecated
public final class LaterDefaults {
    private LaterDefaults() {}

    /** Returns the kinds unchanged. */
    public static List<Kind> in(ObjectNode definition, List<Kind> kinds) {
        return kinds;
    }
}
