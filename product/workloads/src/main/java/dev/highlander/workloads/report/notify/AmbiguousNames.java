package dev.highlander.workloads.report.notify;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The names that workloads have in several namespaces. A receiver that lists such a name without a namespace may get another team's workload, so it
 * gets no output, and no ping of success that would silence its check. Pure.
 */
final class AmbiguousNames {
    private static final int MAX_NAMED = 3;

    private final Map<String, Set<String>> namespacesByName = new HashMap<>();

    AmbiguousNames(Set<WorkloadKey> workloads) {
        for (WorkloadKey key : workloads) {
            namespacesByName.computeIfAbsent(key.name(), _ -> new TreeSet<>()).add(key.namespace());
        }
        namespacesByName.values().removeIf(namespaces -> namespaces.size() == 1);
    }

    boolean contains(String name) {
        return namespacesByName.containsKey(name);
    }

    /** Describes the first such name that a receiver lists; null if it lists none. */
    @Nullable
    String problemOf(Receiver receiver) {
        for (String entry : receiver.workloads().orElse(List.of())) {
            Set<String> namespaces = namespacesByName.get(entry);
            if (namespaces != null) {
                return "receiver " + receiver.name() + " lists " + entry + ", which matches several namespaces ("
                        + namespaces.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                        + (namespaces.size() > MAX_NAMED ? " and more" : "")
                        + "), so it gets no output and no ping of success for that name";
            }
        }
        return null;
    }

    /** What such a receiver may get of a workload's notices. */
    static NoticeRules.Result restrict(NoticeRules.Result result) {
        // A ping receiver gets no notice of the ambiguity itself, so its failures carry the remedy.
        List<Notice> failures = result.pings().stream().filter(ping -> ping.type().isProblem())
                .map(ping -> ping.withoutOutput()
                        .withRemark("several namespaces have this name; " + NotificationState.AMBIGUITY_REMEDY))
                .toList();
        return new NoticeRules.Result(result.mark(), result.changes().stream().map(Notice::withoutOutput).toList(),
                failures);
    }
}
