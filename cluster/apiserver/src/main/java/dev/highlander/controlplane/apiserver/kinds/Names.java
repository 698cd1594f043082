package dev.highlander.controlplane.apiserver.kinds;

import java.util.List;

/**
 * A resource's names, as in a CRD's {@code spec.names}.
 *
 * @param kind for example {@code Pod}
 * @param listKind for example {@code PodList}
 * @param plural the resource name in URLs, for example {@code pods}
 * @param singular for example {@code pod}
 * @param shortNames for example {@code po}
 * @param categories for example {@code all}
 */
public record Names(String kind, String listKind, String plural, String singular, List<String> shortNames,
        List<String> categories) {
    public Names {
        shortNames = List.copyOf(shortNames);
        categories = List.copyOf(categories);
    }
}
