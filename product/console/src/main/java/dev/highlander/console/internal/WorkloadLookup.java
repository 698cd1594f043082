package dev.highlander.console.internal;

import dev.highlander.console.access.Role;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadStatusView;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the workload that a request names, among those that its caller may see. The first group of a route's pattern is
 * the name. A name that is unknown or ambiguous is an {@link InvalidRequest}.
 */
record WorkloadLookup(WorkloadSource source, Caller caller) {
    WorkloadControl.Name find(Pattern pattern, String path, QueryParameters query) {
        return status(pattern, path, query).fullName();
    }

    /** The workload that a request names, or the process whose copies it means. */
    Target findTarget(Pattern pattern, String path, QueryParameters query) {
        return choose(pattern, path, query, name -> Target.allCalled(name, source), Target::name);
    }

    /** A pause outlives its workload. */
    WorkloadControl.Name findOrPaused(Pattern pattern, String path, QueryParameters query) {
        return choose(pattern, path, query,
                name -> Stream.concat(source.workloads(name).stream().map(WorkloadStatusView::fullName),
                        source.workloadPauses().keySet().stream()).distinct().toList(),
                Function.identity());
    }

    /** A removed job counts only if no workload matches, so that it makes no name ambiguous. */
    WorkloadStatusView status(Pattern pattern, String path, QueryParameters query) {
        String name = nameIn(pattern, path);
        List<WorkloadStatusView> found = matching(name, query, source::workloads, WorkloadStatusView::fullName);
        if (found.isEmpty()) {
            found = matching(name, query, source::removedJobs, WorkloadStatusView::fullName);
        }
        return single(name, found, WorkloadStatusView::fullName);
    }

    /** Finds the one workload that a request names. Kind and namespace are needed only if the name is ambiguous. */
    private <T> T choose(Pattern pattern, String path, QueryParameters query, Function<String, List<T>> candidates,
            Function<T, WorkloadControl.Name> fullName) {
        String name = nameIn(pattern, path);
        return single(name, matching(name, query, candidates, fullName), fullName);
    }

    private static String nameIn(Pattern pattern, String path) {
        Matcher matcher = pattern.matcher(path);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(path);
        }
        return matcher.group(1);
    }

    private static <T> List<T> matching(String name, QueryParameters query, Function<String, List<T>> candidates,
            Function<T, WorkloadControl.Name> fullName) {
        Optional<String> namespace = query.text("namespace");
        Optional<WorkloadStatusView.Kind> kind = query.read("kind",
                "one of " + Arrays.stream(WorkloadStatusView.Kind.values()).map(WorkloadStatusView.Kind::type)
                        .collect(Collectors.joining(", ")),
                text -> Arrays.stream(WorkloadStatusView.Kind.values()).filter(it -> it.type().equals(text))
                        .findFirst());
        List<T> named = candidates.apply(name.substring(name.indexOf('/') + 1));
        Predicate<WorkloadControl.Name> meant = called(name, named.stream().map(fullName).toList(),
                namespace.or(() -> query.text("defaultNamespace")))
                .and(w -> (namespace.isEmpty() || namespace.get().equals(w.namespace()))
                        && (kind.isEmpty() || kind.get() == w.kind()));
        return named.stream().filter(candidate -> meant.test(fullName.apply(candidate))).toList();
    }

    private <T> T single(String name, List<T> found, Function<T, WorkloadControl.Name> fullName) {
        if (found.isEmpty() && caller.role() == Role.RUN) {
            throw new InvalidRequest(403,
                    caller.describeJobs() + "; " + name + " is not among them, or does not exist");
        }
        if (found.isEmpty()) {
            throw unknown(name);
        }
        if (found.size() > 1) {
            throw new InvalidRequest(400, found.size() + " workloads are called " + name + ": "
                    + found.stream().map(w -> fullName.apply(w).toString()).collect(Collectors.joining(", "))
                    + "; choose one by its namespace or kind");
        }
        return found.getFirst();
    }

    /** The error for an unknown workload. It lists the copies of that name, or its namesakes in other namespaces or kinds. */
    private InvalidRequest unknown(String name) {
        String copies = Target.allCalled(name.substring(name.indexOf('/') + 1), source).stream()
                .flatMap(target -> target.copyNames().stream()).collect(Collectors.joining(", "));
        if (!copies.isEmpty()) {
            return new InvalidRequest(400, name + " is no single workload; choose one of the copies " + copies);
        }
        String others = source.workloads(name).stream()
                .map(w -> w.fullName().toString())
                .collect(Collectors.joining(", "));
        return new InvalidRequest(404,
                others.isEmpty() ? "no workload is called " + name : "no such workload; there is " + others);
    }

    /** In {@code deploy/shop}, {@code deploy} is a namespace if that has such a workload, and otherwise kubectl's kind. */
    private static Predicate<WorkloadControl.Name> called(String name, List<WorkloadControl.Name> candidates,
            Optional<String> namespace) {
        Predicate<WorkloadControl.Name> literally = w -> w.name().equals(name)
                || (w.namespace() + "/" + w.name()).equals(name);
        Optional<WorkloadStatusView.Kind> kind = WorkloadStatusView.Kind.ofPrefix(name);
        if (kind.isEmpty() || candidates.stream().anyMatch(literally)) {
            return literally;
        }
        return w -> w.kind() == kind.get() && name.endsWith("/" + w.name())
                && (namespace.isEmpty() || namespace.get().equals(w.namespace()));
    }
}
