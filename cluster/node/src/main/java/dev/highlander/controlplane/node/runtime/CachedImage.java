package dev.highlander.controlplane.node.runtime;

import java.util.List;

/**
 * An image that a runtime can start without a pull.
 *
 * @param names its digests, as in {@code db@sha256:…}, and then its tags
 */
public record CachedImage(List<String> names, long sizeBytes) {
    public CachedImage {
        names = List.copyOf(names);
    }
}
