package dev.highlander.console;

import dev.highlander.console.internal.BufferedResponse;
import dev.highlander.console.internal.NameFilter;
import dev.highlander.console.internal.StatusDocuments;
import dev.highlander.console.internal.WorkloadRow;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.PodView;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.console.model.WorkloadStatusView.Kind;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.eclipse.jetty.util.Fields;

/** {@code GET /api/overview}: one page of workloads and one of pods, filtered and sorted here so that the response stays small. */
final class Overview {
    private static final int WORKLOADS_PER_PAGE = 50;
    private static final int PODS_PER_PAGE = 20;
    /** Applies separately to workload events and to pod events. */
    private static final int MAX_EVENTS = 50;
    private static final int MAX_NAMESPACES = 200;

    private static final Comparator<WorkloadRow> WORKLOAD_NAME = Comparator.comparing(WorkloadRow::workload,
            Comparator.comparing(WorkloadStatusView::namespace).thenComparing(WorkloadStatusView::name)
                    .thenComparing(WorkloadStatusView::kind));
    private static final Map<String, Comparator<WorkloadRow>> WORKLOAD_ORDERS = Map.of(
            "name", WORKLOAD_NAME,
            "kind", Comparator.comparing(row -> row.workload().kind().type()),
            "state", Comparator.comparingInt(WorkloadRow::urgency),
            "restarts", Comparator.comparingInt(row -> row.workload().restarts()),
            "changed", Comparator.comparing(row -> row.workload().lastTransition().orElse(Instant.MIN)));
    private static final Map<String, Predicate<WorkloadRow>> HEALTH = Map.of(
            "healthy", WorkloadRow::healthyAndWanted,
            "suspended", WorkloadRow::suspended,
            "unhealthy", row -> !row.healthy(),
            "failed", WorkloadRow::failed);
    private static final Map<String, Predicate<WorkloadRow>> KINDS = Map.of(
            "process", row -> row.workload().kind() == Kind.PROCESS,
            "cronjob", row -> row.workload().kind() == Kind.CRON_JOB,
            "service", row -> row.workload().kind() == Kind.SERVICE,
            "persistent", row -> row.workload().kind() == Kind.PERSISTENT,
            "injected", WorkloadRow::injected);
    private static final Map<String, Predicate<WorkloadRow>> GUARDS = Map.of(
            "guarded", WorkloadRow::guarded,
            "unguarded", row -> !row.guarded(),
            "at-risk", WorkloadRow::atRisk,
            "no-standby", row -> row.guarded() && !row.hasStandby(),
            "failed-over", WorkloadRow::failedOver);
    private static final Comparator<PodView> POD_NAME = Comparator.comparing(PodView::namespace)
            .thenComparing(PodView::name);
    private static final Map<String, Comparator<PodView>> POD_ORDERS = Map.of(
            "name", POD_NAME,
            "status", Comparator.comparing(PodView::status),
            "node", Comparator.comparing(PodView::node),
            "age", Comparator.comparing(pod -> pod.createdAt().orElse(Instant.MAX), Comparator.reverseOrder()));

    private final StatusSource source;
    private final StatusDocuments documents;
    private final InstantSource clock;

    Overview(StatusSource source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
        this.documents = new StatusDocuments(source, clock);
    }

    /** One page of a list; {@code matches} counts the rows of all pages. */
    private record Slice(List<?> rows, int page, int pageSize, int matches) {}

    private static final class BadParameter extends Exception {
        BadParameter(String name, String value, String expected) {
            super(name + ": expected " + expected + ", not \"" + value + "\"");
        }
    }

    BufferedResponse respond(Fields query) {
        String filter = parameter(query, "filter", "").strip().toLowerCase(Locale.ROOT);
        String namespace = parameter(query, "namespace", "");
        BiPredicate<String, String> named = (space, name) -> (namespace.isEmpty() || namespace.equals(space))
                && NameFilter.matches(space, name, filter);
        Instant now = clock.instant();
        List<WorkloadStatusView> views = source.workloads();
        List<WorkloadRow> workloads = views.stream().map(view -> WorkloadRow.of(view, now)).toList();
        List<PodView> pods = source.pods();
        Map<String, Object> overview = new LinkedHashMap<>();
        overview.put("counts", Map.of("workloads", workloads.size(), "pods", pods.size(),
                "healthy", count(workloads, WorkloadRow::healthyAndWanted), "suspended",
                count(workloads, WorkloadRow::suspended),
                "unhealthy", count(workloads, row -> !row.healthy()), "failed", count(workloads, WorkloadRow::failed),
                "guarded", count(workloads, WorkloadRow::guarded), "atRisk", count(workloads, WorkloadRow::atRisk),
                "failedOver", count(workloads, WorkloadRow::failedOver)));
        overview.put("starting", count(workloads, row -> row.starting(now)));
        overview.put("namespaces", workloads.stream().map(row -> row.workload().namespace()).distinct().sorted()
                .limit(MAX_NAMESPACES).toList());
        overview.put("orphanedPauses", documents.pausedWorkloads(views).stream().filter(paused -> !paused.exists())
                .limit(WORKLOADS_PER_PAGE).toList());
        try {
            Predicate<WorkloadRow> chosen = choice(query, "health", HEALTH).and(choice(query, "kind", KINDS))
                    .and(choice(query, "guard", GUARDS));
            overview.put("workloads", slice(
                    workloads.stream().filter(chosen)
                            .filter(row -> named.test(row.workload().namespace(), row.workload().name()))
                            .sorted(order(query, "sort", "state", WORKLOAD_ORDERS).thenComparing(WORKLOAD_NAME))
                            .toList(),
                    page(query, "page"), WORKLOADS_PER_PAGE, this::document));
            overview.put("pods", slice(
                    pods.stream().filter(pod -> named.test(pod.namespace(), pod.name()))
                            .sorted(order(query, "podSort", "name", POD_ORDERS).thenComparing(POD_NAME)).toList(),
                    page(query, "podPage"), PODS_PER_PAGE, Function.identity()));
        } catch (BadParameter e) {
            return BufferedResponse.error(400, String.valueOf(e.getMessage()));
        }
        overview.put("events",
                EventView.firstOfEach(source.events().stream().filter(event -> contains(event.subject(), filter)
                        && (namespace.isEmpty() || event.subject().contains(" " + namespace + "/"))).toList(),
                        MAX_EVENTS));
        return BufferedResponse.success(overview);
    }

    private Map<String, Object> document(WorkloadRow row) {
        Map<String, Object> document = StatusDocuments.workload(row.workload());
        if (row.changedHands()) {
            document.put("recent", row.failedOver() ? "failover" : "hand-over");
        }
        return document;
    }

    private static long count(List<WorkloadRow> rows, Predicate<WorkloadRow> some) {
        return rows.stream().filter(some).count();
    }

    private static Predicate<WorkloadRow> choice(Fields query, String name, Map<String, Predicate<WorkloadRow>> choices)
            throws BadParameter {
        String value = parameter(query, name, "");
        Predicate<WorkloadRow> choice = value.isEmpty() ? _ -> true : choices.get(value);
        if (choice == null) {
            throw new BadParameter(name, value, "one of " + String.join(", ", new TreeSet<>(choices.keySet())));
        }
        return choice;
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
