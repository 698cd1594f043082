package dev.highlander.controlplane.apiserver.kinds;

import java.util.List;
import java.util.Set;

/**
 * A subresource, for example {@code pods/log}.
 *
 * @param name the part after the resource, for example {@code log}
 * @param verbs the supported verbs
 * @param response the kind of its responses
 * @param responseGroupVersion that kind's API version, for example {@code autoscaling/v1} for scale
 * @param acceptedKinds other request body kinds, for discovery
 */
public record Subresource(String name, Set<Verb> verbs, String response, GroupVersion responseGroupVersion,
        List<String> acceptedKinds) {
    public static final String STATUS = "status";
    public static final String SCALE = "scale";
    /** The pod subresources that update otherwise immutable parts of the spec. */
    public static final Set<String> PARTS = Set.of("ephemeralcontainers", "resize");
}
