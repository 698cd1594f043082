package dev.highlander.controlplane.controllers.namespace;

import java.util.Map;
import java.util.TreeMap;

/**
 * The content left in a terminating namespace after one round of deletions.
 *
 * @param undiscovered the errors of group versions whose discovery failed
 * @param undeleted the errors of resources whose deletion failed
 * @param objects the number of remaining objects, by resource
 * @param finalizers the number of remaining objects, by finalizer
 */
record RemainingContent(Map<String, String> undiscovered, Map<String, String> undeleted, Map<String, Integer> objects,
        Map<String, Integer> finalizers) {
    /** Sorts the maps, so that messages are stable. */
    RemainingContent {
        undiscovered = new TreeMap<>(undiscovered);
        undeleted = new TreeMap<>(undeleted);
        objects = new TreeMap<>(objects);
        finalizers = new TreeMap<>(finalizers);
    }

    /** Whether the namespace is known to be empty. */
    boolean none() {
        return undiscovered.isEmpty() && undeleted.isEmpty() && objects.isEmpty();
    }
}
