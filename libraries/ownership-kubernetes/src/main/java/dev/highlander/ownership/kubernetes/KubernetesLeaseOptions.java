package dev.highlander.ownership.kubernetes;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The settings of a {@link KubernetesLeaseStore}.
 *
 * @param namespace an existing namespace for the Leases
 * @param labels set on a Lease when it is created; none by default
 * @param requestTimeout the timeout of a lease operation with its retries, and of a list: 10 ms to 5 min, 5 s by
 *     default
 * @param inFlight the maximum number of concurrent operations, counted separately for candidates and for holders: 1 to
 *     1024, 64 by default
 */
public record KubernetesLeaseOptions(String namespace, Map<String, String> labels, Duration requestTimeout,
        int inFlight) {
    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
    private static final Pattern LABEL_KEY = Pattern
            .compile("([a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?");
    private static final Pattern LABEL_VALUE = Pattern.compile("([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?");
    private static final Duration SHORTEST = Duration.ofMillis(10);
    private static final Duration LONGEST = Duration.ofMinutes(5);
    private static final int MOST = 1024;

    /** Validates every field. */
    public KubernetesLeaseOptions {
        if (!NAMESPACE.matcher(namespace).matches()) {
            throw new IllegalArgumentException("namespace: '" + namespace
                    + "', expected 1 to 63 of 'a-z 0-9 -', beginning and ending with a letter or digit");
        }
        labels = Map.copyOf(labels);
        labels.forEach((key, value) -> {
            if (!LABEL_KEY.matcher(key).matches() || !LABEL_VALUE.matcher(value).matches()) {
                throw new IllegalArgumentException("labels: '" + key + "=" + value
                        + "', expected [prefix/]name=value, name and value of up to 63 letters, digits or '- _ .'");
            }
        });
        if (requestTimeout.compareTo(SHORTEST) < 0 || requestTimeout.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("requestTimeout: " + requestTimeout + ", expected 10 ms to 5 min");
        }
        if (inFlight < 1 || inFlight > MOST) {
            throw new IllegalArgumentException("inFlight: " + inFlight + ", expected 1 to " + MOST);
        }
    }

    /** Returns the defaults in this namespace. */
    public static KubernetesLeaseOptions in(String namespace) {
        return new KubernetesLeaseOptions(namespace, Map.of(), Duration.ofSeconds(5), 64);
    }

    /** Returns a copy with these labels on Leases that are created. */
    public KubernetesLeaseOptions withLabels(Map<String, String> other) {
        return new KubernetesLeaseOptions(namespace, other, requestTimeout, inFlight);
    }

    /** Returns a copy with another request timeout. */
    public KubernetesLeaseOptions withRequestTimeout(Duration other) {
        return new KubernetesLeaseOptions(namespace, labels, other, inFlight);
    }

    /** Returns a copy with another limit of concurrent operations. */
    public KubernetesLeaseOptions withInFlight(int other) {
        return new KubernetesLeaseOptions(namespace, labels, requestTimeout, other);
    }
}
