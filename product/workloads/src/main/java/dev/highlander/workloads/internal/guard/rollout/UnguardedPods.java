package dev.highlander.workloads.internal.guard.rollout;

import dev.highlander.workloads.internal.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the pods of an object that are not known to be guarded. A pod of version 0.2.0 is created without the label, so its revision is left out by
 * name: its replacement then needs no controller. Pure.
 */
final class UnguardedPods {
    /** Labels that differ between the pods or revisions of one object, and so cannot tell two objects apart. */
    private static final Pattern CHANGING = Pattern
            .compile("highlander\\.plexobject\\.io/.*|.*(version|chart|-hash|/pod-name|/pod-index)");

    private UnguardedPods() {}

    /**
     * Empty if the pods of another object cannot be told from them.
     *
     * @param pods all that the object's selector matches
     * @param before what was selected so far; whatever that has left out stays out
     */
    static Optional<LabelSelector> selector(Subject subject, List<Pod> pods, Optional<LabelSelector> before) {
        Set<LabelSelectorRequirement> requirements = new LinkedHashSet<>(
                before.orElse(subject.selector()).getMatchExpressions());
        requirements.add(requirement(InjectedMarks.INJECTED, "DoesNotExist"));
        // Pods of Jobs and test hooks often have the object's labels too.
        requirements.add(requirement(subject.revisionLabel(), "Exists"));
        for (Pod pod : pods) {
            if (Subject.excludesUnguarded(pod.getSpec())
                    || !pod.getMetadata().getLabels().containsKey(subject.revisionLabel())) {
                continue;
            }
            if (subject.isGuardedPod(pod)) {
                requirements.add(otherRevision(subject, pod));
            } else if (!subject.owns(pod)) {
                Optional<LabelSelectorRequirement> apart = tellApart(subject, pod);
                if (apart.isEmpty()) {
                    return Optional.empty();
                }
                requirements.add(apart.get());
            }
        }
        return Optional.of(
                new LabelSelectorBuilder(subject.selector()).withMatchExpressions(List.copyOf(requirements)).build());
    }

    /** Whether a selector leaves out a pod's revision by name. */
    static boolean namesRevision(LabelSelector selector, Subject subject, Pod pod) {
        return selector.getMatchExpressions().contains(otherRevision(subject, pod));
    }

    private static LabelSelectorRequirement otherRevision(Subject subject, Pod pod) {
        return requirement(subject.revisionLabel(), "NotIn",
                pod.getMetadata().getLabels().getOrDefault(subject.revisionLabel(), ""));
    }

    private static Optional<LabelSelectorRequirement> tellApart(Subject subject, Pod other) {
        Map<String, String> own = lasting(subject.pod().getMetadata().getLabels());
        Map<String, String> others = lasting(other.getMetadata().getLabels());
        return Stream.concat(
                others.entrySet().stream().filter(label -> !own.entrySet().contains(label))
                        .map(label -> requirement(label.getKey(), "NotIn", label.getValue())),
                own.keySet().stream().filter(key -> !others.containsKey(key)).map(key -> requirement(key, "Exists")))
                .findFirst();
    }

    private static Map<String, String> lasting(Map<String, String> labels) {
        Map<String, String> lasting = new TreeMap<>(labels);
        lasting.keySet().removeIf(CHANGING.asMatchPredicate());
        return lasting;
    }

    private static LabelSelectorRequirement requirement(String key, String operator, String... values) {
        return new LabelSelectorRequirement(key, operator, List.of(values));
    }
}
