package dev.highlander.workloads.report.notify;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses a workload's receivers. {@code chosen} has the names in its annotation, and {@code aliases} those of its entry if it is a copy. Pure. */
record Routing(List<Receiver> all, List<String> chosen, List<String> aliases) {
    static final String ANNOTATION = "highlander.plexobject.io/notify";
    private static final String NONE = "none";

    static Routing of(List<Receiver> all, String annotation) {
        return new Routing(all,
                Stream.of(annotation.split(",", -1)).map(String::strip).filter(name -> !name.isEmpty()).toList(),
                List.of());
    }

    /** The same for one of the copies of this entry. */
    Routing asCopyOf(WorkloadKey entry) {
        return new Routing(all, chosen, names(entry));
    }

    /** The receivers of problems that belong to no workload. */
    static List<Receiver> defaults(List<Receiver> all) {
        return all.stream().filter(receiver -> receiver.workloads().isEmpty()).toList();
    }

    /** Neither a misspelled name nor a ping turns the default receivers off. */
    List<Receiver> receivers(WorkloadKey key) {
        boolean defaults = !chosen.contains(NONE)
                && all.stream().noneMatch(receiver -> !receiver.isPing() && chosen.contains(receiver.name()));
        List<String> names = namesAndAliases(key);
        return all.stream().filter(receiver -> chosen.contains(receiver.name())
                || receiver.workloads().map(listed -> !Collections.disjoint(listed, names)).orElse(defaults)).toList();
    }

    /** Whether a receiver gets a workload only because it lists its name without a namespace. */
    boolean isByBareName(Receiver receiver, WorkloadKey key) {
        List<String> listed = receiver.workloads().orElse(List.of());
        List<String> matches = namesAndAliases(key).stream().filter(listed::contains).toList();
        return !chosen.contains(receiver.name()) && !matches.isEmpty()
                && matches.stream().noneMatch(name -> name.contains("/"));
    }

    boolean namesUnknownReceiver() {
        return chosen.stream()
                .anyMatch(name -> !name.equals(NONE) && all.stream().map(Receiver::name).noneMatch(name::equals));
    }

    /** By receiver, the first entry of its {@code workloads} that matches none of these. */
    static Map<String, String> unmatched(List<Receiver> receivers, Set<WorkloadKey> workloads) {
        Set<String> known = workloads.stream().flatMap(key -> names(key).stream()).collect(Collectors.toSet());
        Map<String, String> unmatched = new TreeMap<>();
        for (Receiver receiver : receivers) {
            for (String entry : receiver.workloads().orElse(List.of())) {
                if (!known.contains(entry)) {
                    unmatched.putIfAbsent(receiver.name(), entry);
                }
            }
        }
        return unmatched;
    }

    private List<String> namesAndAliases(WorkloadKey key) {
        return Stream.concat(names(key).stream(), aliases.stream()).toList();
    }

    private static List<String> names(WorkloadKey key) {
        return List.of(key.name(), key.namespace() + "/" + key.name(), key.namespace() + "/*");
    }
}
