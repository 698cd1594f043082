package dev.highlander.controlplane.store;

import java.util.List;
import java.util.Map;

/**
 * The fields of a document that selectors and indexes use.
 *
 * @param uid the object's UID, which is never reused
 * @param labels its labels
 * @param owners the UIDs in its owner references, in order
 * @param fields its selectable fields by path, for example {@code spec.nodeName}
 */
public record Index(String uid, Map<String, String> labels, List<String> owners, Map<String, String> fields) {
    public Index {
        labels = Map.copyOf(labels);
        owners = List.copyOf(owners);
        fields = Map.copyOf(fields);
    }
}
