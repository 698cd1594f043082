package dev.highlander.controlplane.apiserver.kinds.print;

import java.util.Map;

/** The descriptions of the built-in table columns. */
final class Descriptions {
    private static final Map<String, String> WORDS = Map.ofEntries(
            Map.entry("Name", "The object's name, unique within its namespace."),
            Map.entry("Age", "The time since the object was created."),
            Map.entry("Created At", "When the object was created."),
            Map.entry("Ready", "How many of the desired containers or replicas are ready."),
            Map.entry("Status", "What the object is doing, in one word."),
            Map.entry("Restarts", "The number of container restarts, and the time since the last one."),
            Map.entry("IP", "The pod's address."),
            Map.entry("Node", "The node on which the pod runs."),
            Map.entry("Nominated Node", "The node on which pods are being preempted for this pod."),
            Map.entry("Readiness Gates", "How many of the pod's readiness gates are true."),
            Map.entry("Data", "The number of entries."),
            Map.entry("Type", "Which sort of object this is."),
            Map.entry("Desired", "The desired number of replicas."),
            Map.entry("Current", "The current number of replicas."),
            Map.entry("Up-to-date", "How many have the newest template."),
            Map.entry("Available", "How many have been ready for long enough."),
            Map.entry("Containers", "The names of the containers."),
            Map.entry("Images", "The images of the containers."),
            Map.entry("Selector", "Which pods belong to the object."),
            Map.entry("Roles", "The roles that labels give to the node."),
            Map.entry("Version", "The version of the node's agent."),
            Map.entry("Holder", "Who holds the lease."),
            Map.entry("Last Seen", "The time since it happened last."),
            Map.entry("First Seen", "The time since it happened first."),
            Map.entry("Reason", "A machine-readable reason."),
            Map.entry("Object", "The object that this is about."),
            Map.entry("Message", "A human-readable description."),
            Map.entry("Count", "How often it happened."),
            Map.entry("Schedule", "The schedule, in cron format."),
            Map.entry("Cluster-IP", "The address inside the cluster."),
            Map.entry("External-IP", "The addresses outside the cluster."),
            Map.entry("Port(s)", "The ports that are served."),
            Map.entry("Secrets", "The number of secrets that belong to it."),
            Map.entry("Duration", "How long it has run, or ran."),
            Map.entry("Completions", "How many of the desired completions have succeeded."));

    private Descriptions() {}

    /** Returns a column's description, or empty if it has none. */
    static String of(String column) {
        return WORDS.getOrDefault(column, "");
    }
}
