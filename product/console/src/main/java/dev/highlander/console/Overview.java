package dev.highlander.console;

import dev.highlander.console.model.PodView;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadStatusView;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.eclipse.jetty.util.Fields;

/** {@code GET /api/overview}: one page of workloads and one of pods, filtered and sorted here so that the response stays small. */
final class Overview {
    static final String PATH = "/api/overview";
    private static final int WORKLOADS_PER_PAGE = 50;
    private static final int PODS_PER_PAGE = 20;
    private static final int MAX_EVENTS = 100;
    private static final Set<String> BROKEN = Set.of("Failed", "Refused", "Stalled");

    private static final Comparator<WorkloadStatusView> WORKLOAD_NAME = Comparator
            .comparing(WorkloadStatusView::namespace).thenComparing(WorkloadStatusView::name)
            .thenComparing(WorkloadStatusView::kind);
    private static final Map<String, Comparator<WorkloadStatusView>> WORKLOAD_ORDERS = Map.of(
            "name", WORKLOAD_NAME,
            "kind", Comparator.comparing(workload -> workload.kind().type()),
            "state", Comparator.comparingInt(Overview::urgency),
            "restarts", Comparator.comparingInt(WorkloadStatusView::restarts),
            "changed", Comparator.comparing(workload -> workload.lastTransition().orElse(Instant.MIN)));
    private static final Comparator<PodView> POD_NAME = Comparator.comparing(PodView::namespace)
            .thenComparing(PodView::name);
    private static final Map<String, Comparator<PodView>> POD_ORDERS = Map.of(
            "name", POD_NAME,
            "status", Comparator.comparing(PodView::status),
            "node", Comparator.comparing(PodView::node),
            "age", Comparator.comparing(pod -> pod.createdAt().orElse(Instant.MAX), Comparator.reverseOrder()));

    private final StatusSource source;
    private final StatusDocuments documents;

    Overview(StatusSource source, InstantSource clock) {
        this.source = source;
        this.documents = new StatusDocuments(source, clock);
    }

    /** One page of a list; {@code matches} counts the rows of all pages. */
    private record Slice(List<?> rows, int page, int pageSize, int matches) {}

    private static final class BadParameter extends Exception {
        BadParameter(String name, String value, String expected) {
            super(name + ": expected " + expected + ", not \"" + value + "\"");
        }
    }

    Answer answer(Fields query) {
        String filter = parameter(query, "filter", "").strip().toLowerCase(Locale.ROOT);
        List<WorkloadStatusView> workloads = source.workloads();
        List<PodView> pods = source.pods();
        Map<String, Object> overview = new LinkedHashMap<>();
        overview.put("counts", Map.of("workloads", workloads.size(), "pods", pods.size(), "healthy",
                workloads.stream().filter(WorkloadStatusView::healthy).count()));
        try {
            overview.put("workloads", slice(
                    workloads.stream().filter(w -> contains(w.namespace() + "/" + w.name(), filter))
                            .sorted(order(query, "sort", "state", WORKLOAD_ORDERS).thenComparing(WORKLOAD_NAME))
                            .toList(),
                    page(query, "page"), WORKLOADS_PER_PAGE, documents::workload));
            overview.put("pods", slice(
                    pods.stream().filter(p -> contains(p.namespace() + "/" + p.name(), filter))
                            .sorted(order(query, "podSort", "name", POD_ORDERS).thenComparing(POD_NAME)).toList(),
                    page(query, "podPage"), PODS_PER_PAGE, Function.identity()));
        } catch (BadParameter e) {
            return Answer.error(400, String.valueOf(e.getMessage()));
        }
        overview.put("events", source.events().stream().filter(event -> contains(event.subject(), filter))
                .limit(MAX_EVENTS).toList());
        return Answer.success(overview);
    }

    /** 0 needs an operator, 1 may recover by itself, 2 is healthy. */
    private static int urgency(WorkloadStatusView workload) {
        if (BROKEN.contains(workload.phase())) {
            return 0;
        }
        return workload.healthy() ? 2 : 1;
    }

    private static boolean contains(String text, String filter) {
        return text.toLowerCase(Locale.ROOT).contains(filter);
    }

    private static <T> Comparator<T> order(Fields query, String name, String fallback,
            Map<String, Comparator<T>> orders) throws BadParameter {
        String value = parameter(query, name, fallback);
        boolean descending = value.startsWith("-");
        Comparator<T> order = orders.get(descending ? value.substring(1) : value);
        if (order == null) {
            throw new BadParameter(name, value,
                    "one of " + String.join(", ", new TreeSet<>(orders.keySet())) + " (with - in front to reverse it)");
        }
        return descending ? order.reversed() : order;
    }

    private static int page(Fields query, String name) throws BadParameter {
        String value = parameter(query, name, "1");
        if (!value.matches("[1-9][0-9]{0,8}")) {
            throw new BadParameter(name, value, "a page number from 1");
        }
        return Integer.parseInt(value);
    }

    /** A page past the end is the last one: the list may have shrunk since the reader turned to it. */
    private static <T> Slice slice(List<T> sorted, int wanted, int size, Function<T, ?> row) {
        int page = Math.min(wanted, Math.max(1, Math.ceilDiv(sorted.size(), size)));
        return new Slice(sorted.stream().skip((page - 1L) * size).limit(size).map(row).toList(), page, size,
                sorted.size());
    }

    private static String parameter(Fields query, String name, String fallback) {
        String value = query.getValue(name);
        return value == null || value.isEmpty() ? fallback : value;
    }
}
