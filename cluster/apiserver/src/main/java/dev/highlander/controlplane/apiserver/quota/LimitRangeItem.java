package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Enforces one {@code LimitRangeItem}, with Kubernetes' error messages.
 *
 * @param type {@code Container}, {@code Pod} or {@code PersistentVolumeClaim}
 * @param min the minimum per resource
 * @param max the maximum per resource
 * @param ratio the {@code maxLimitRequestRatio}
 */
record LimitRangeItem(String type, ResourceList min, ResourceList max, ResourceList ratio) {
    static LimitRangeItem of(JsonNode limit) {
        return new LimitRangeItem(limit.path("type").asText(), ResourceList.read(limit.path("min")),
                ResourceList.read(limit.path("max")), ResourceList.read(limit.path("maxLimitRequestRatio")));
    }

    /** Checks a container or pod. */
    void check(ResourceList requests, ResourceList limits, List<String> problems) {
        min.all().forEach((name, bound) -> atLeast(name, bound, requests.all().get(name), limits.all().get(name),
                problems));
        max.all().forEach((name, bound) -> {
            Quantity limit = limits.all().get(name);
            Quantity request = requests.all().get(name);
            if (limit == null) {
                problems.add(usage("maximum", name, bound) + ".  No limit is specified");
            } else if (limit.compareTo(bound) > 0) {
                problems.add(usage("maximum", name, bound) + ", but limit is " + limit);
            } else if (request != null && request.compareTo(bound) > 0) {
                problems.add(usage("maximum", name, bound) + ", but request is " + request);
            }
        });
        ratio.all().forEach((name, bound) -> inProportion(name, bound, requests.all().get(name),
                limits.all().get(name), problems));
    }

    /** Checks a claim, which has only requests. */
    void checkRequests(ResourceList requests, List<String> problems) {
        min.all().forEach((name, bound) -> atLeast(name, bound, requests.all().get(name), null, problems));
        max.all().forEach((name, bound) -> {
            Quantity request = requests.all().get(name);
            if (request == null) {
                problems.add(usage("maximum", name, bound) + ".  No request is specified");
            } else if (request.compareTo(bound) > 0) {
                problems.add(usage("maximum", name, bound) + ", but request is " + request);
            }
        });
    }

    private void atLeast(String name, Quantity bound, @Nullable Quantity request, @Nullable Quantity limit,
            List<String> problems) {
        if (request == null) {
            problems.add(usage("minimum", name, bound) + ".  No request is specified");
        } else if (request.compareTo(bound) < 0) {
            problems.add(usage("minimum", name, bound) + ", but request is " + request);
        } else if (limit != null && limit.compareTo(bound) < 0) {
            problems.add(usage("minimum", name, bound) + ", but limit is " + limit);
        }
    }

    private void inProportion(String name, Quantity bound, @Nullable Quantity request, @Nullable Quantity limit,
            List<String> problems) {
        String most = name + " max limit to request ratio per " + type + " is " + bound;
        if (request == null || request.signum() == 0) {
            problems.add(most + ", but no request is specified or request is 0");
        } else if (limit == null || limit.signum() == 0) {
            problems.add(most + ", but no limit is specified or limit is 0");
        } else if (limit.amount().compareTo(request.amount().multiply(bound.amount())) > 0) {
            problems.add(most + ", but provided ratio is " + String.format(Locale.ROOT, "%f",
                    limit.amount().divide(request.amount(), MathContext.DECIMAL64)));
        }
    }

    private String usage(String side, String name, Quantity bound) {
        return side + " " + name + " usage per " + type + " is " + bound;
    }
}
