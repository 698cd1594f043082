package dev.highlander.workloads.guard.placement;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the rejection of a ResourceQuota. A dry run counts the old pod too, which the real replacement will not. */
public final class QuotaExcess {
    private static final Pattern EXCEEDED = Pattern
            .compile("exceeded quota: \\S+, requested: (\\S+), used: (\\S+), limited: (\\S+)");

    private QuotaExcess() {}

    /** Whether a rejection is a quota's, and would not recur once a pod is gone. */
    public static boolean endsWith(Pod old, String rejection) {
        Matcher quota = EXCEEDED.matcher(rejection);
        if (!quota.find()) {
            return false;
        }
        Map<String, BigDecimal> used = amounts(quota.group(2));
        Map<String, BigDecimal> limited = amounts(quota.group(3));
        return amounts(quota.group(1)).entrySet().stream()
                .allMatch(requested -> requested.getValue().add(used.getOrDefault(requested.getKey(), BigDecimal.ZERO))
                        .subtract(PodUsage.of(old, requested.getKey()))
                        .compareTo(limited.getOrDefault(requested.getKey(), BigDecimal.ZERO)) <= 0);
    }

    private static Map<String, BigDecimal> amounts(String list) {
        return Stream.of(list.split(",", -1)).map(entry -> entry.split("=", 2)).collect(
                Collectors.toMap(entry -> entry[0], entry -> new Quantity(entry[1]).getNumericalAmount()));
    }
}
