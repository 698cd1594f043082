package dev.highlander.controlplane.controllers.autoscale;

import java.util.HashMap;
import java.util.Map;

/**
 * The replica count that one metric proposes, by the rules of Kubernetes' {@code replica_calculator.go}. Pure.
 * <ol>
 * <li>replicas = ⌈counted pods × usage ÷ target⌉, with a tolerance of 10%.
 * <li>A pod without metrics counts as fully used on a scale-down. On a scale-up it counts as idle, as does an unready
 *     pod. Missing data therefore only dampens a change, and cancels it if the direction would reverse.
 * </ol>
 *
 * @param replicas the proposed count
 * @param utilization usage as a percentage of requests, or -1 for an AverageValue target
 * @param average the mean usage per pod, in thousandths
 */
record Proposal(int replicas, int utilization, long average) {
    static final double TOLERANCE = 0.1;

    /** Computes the ratio of usage to target for a set of pods. */
    private interface Ratio {
        double of(Map<String, Long> used);
    }

    /**
     * Computes the proposal for a Utilization target.
     *
     * @param current the current replica count
     * @param requests the requests of all pods, in thousandths
     */
    static Proposal ofUtilization(int current, int target, PodGroups pods, Map<String, Long> requests) {
        Ratio ratio = used -> 100.0 * sum(used) / requested(used, requests) / target;
        int replicas = replicas(current, pods, ratio,
                name -> requests.getOrDefault(name, 0L) * Math.max(100, target) / 100);
        long asked = requested(pods.counted(), requests);
        return new Proposal(replicas, (int) (sum(pods.counted()) * 100 / asked),
                sum(pods.counted()) / pods.counted().size());
    }

    /** Computes the proposal for an AverageValue target, given in thousandths. */
    static Proposal ofAverage(int current, long target, PodGroups pods) {
        Ratio ratio = used -> (double) sum(used) / used.size() / target;
        return new Proposal(replicas(current, pods, ratio, _ -> target), -1,
                sum(pods.counted()) / pods.counted().size());
    }

    private interface Guess {
        long of(String pod);
    }

    private static int replicas(int current, PodGroups pods, Ratio ratio, Guess full) {
        double known = ratio.of(pods.counted());
        boolean up = known > 1;
        boolean beginners = up && !pods.unready().isEmpty();
        if (!beginners && pods.missing().isEmpty()) {
            return isNear(known) ? current : (int) Math.ceil(known * pods.counted().size());
        }
        Map<String, Long> guessed = new HashMap<>(pods.counted());
        if (known != 1) {
            pods.missing().forEach(pod -> guessed.put(pod, up ? 0 : full.of(pod)));
        }
        if (beginners) {
            pods.unready().forEach(pod -> guessed.put(pod, 0L));
        }
        double all = ratio.of(guessed);
        if (isNear(all) || (up ? all < 1 : all > 1)) {
            return current;
        }
        int replicas = (int) Math.ceil(all * guessed.size());
        boolean turned = all < 1 ? replicas > current : replicas < current;
        return turned ? current : replicas;
    }

    private static boolean isNear(double ratio) {
        return Math.abs(1 - ratio) <= TOLERANCE;
    }

    private static long sum(Map<String, Long> used) {
        return used.values().stream().mapToLong(Long::longValue).sum();
    }

    private static long requested(Map<String, Long> used, Map<String, Long> requests) {
        return used.keySet().stream().mapToLong(pod -> requests.getOrDefault(pod, 0L)).sum();
    }
}
