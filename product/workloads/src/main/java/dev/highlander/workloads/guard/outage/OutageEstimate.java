package dev.highlander.workloads.guard.outage;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The time from the loss of a holder's node until its workload is ready again. */
public record OutageEstimate(List<OutagePart> parts) {
    /** The sum of what is known, and the kinds of which something is not. */
    public String summary() {
        List<String> indefinite = kindsWith(OutagePart.Rest.INDEFINITE);
        if (!indefinite.isEmpty()) {
            return "until the node is back or somebody acts (" + String.join(", ", indefinite) + ")";
        }
        List<String> unknown = kindsWith(OutagePart.Rest.UNKNOWN);
        return total().figures()
                + (unknown.isEmpty() ? "" : ", plus an unknown time (" + String.join(", ", unknown) + ")");
    }

    public OutagePart.Delay total() {
        return new OutagePart.Delay(sum(OutagePart.Delay::least), sum(OutagePart.Delay::most), parts.stream()
                .map(part -> part.delay().rest()).max(Comparator.naturalOrder()).orElse(OutagePart.Rest.NONE));
    }

    /** As the console sends it. */
    public Map<String, Object> document() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("summary", summary());
        document.putAll(figures(total()));
        document.put("parts", parts.stream().map(OutageEstimate::document).toList());
        return document;
    }

    /** What stands for a {@link #document} if no estimate can be made. */
    public static Map<String, Object> unknown(String why) {
        return Map.of("summary", "unknown: " + why, "parts", List.of());
    }

    private static Map<String, Object> document(OutagePart part) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("part", part.kind().text());
        document.put("time", part.delay().text());
        document.putAll(figures(part.delay()));
        document.put("large", part.large());
        document.put("cause", part.cause());
        document.put("remedy", part.remedy());
        return document;
    }

    private static Map<String, Object> figures(OutagePart.Delay delay) {
        return new TreeMap<>(Map.of("leastMillis", delay.least().toMillis(), "mostMillis", delay.most().toMillis(),
                "rest", delay.rest().name().toLowerCase(Locale.ROOT)));
    }

    private Duration sum(Function<OutagePart.Delay, Duration> figure) {
        return parts.stream()
                .collect(Collectors.toMap(OutagePart::kind, part -> figure.apply(part.delay()),
                        BinaryOperator.maxBy(Comparator.<Duration>naturalOrder())))
                .values().stream().reduce(Duration.ZERO, Duration::plus);
    }

    private List<String> kindsWith(OutagePart.Rest rest) {
        return parts.stream().filter(part -> part.delay().rest() == rest).map(part -> part.kind().text()).distinct()
                .toList();
    }
}
