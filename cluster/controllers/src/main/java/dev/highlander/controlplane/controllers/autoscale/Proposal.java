package dev.highlander.controlplane.controllers.autoscale;

import java.util.HashMap;
import java.util.Map;

/**
 * How many replicas one metric asks for. Pure; the rules are those of Kubernetes' {@code replica_calculator.go}:
 *
 * <ol>
 * <li>replicas = ⌈pods that count × usage ÷ target⌉, and no change while usage is within a tenth of its target;
 * <li>a pod of which nothing is known is taken to use all that it asked for when replicas would go, and nothing when some would come, as is one that
 * only begins: what is not known never makes a change larger, and one that it would turn around does not happen.
 * </ol>
 *
 * @param replicas the number of replicas
 * @param utilization what is used in percent of what was asked for, or -1 if the target is an amount
 * @param average what a pod used on average, in thousandths
 */
record Proposal(int replicas, int utilization, long average) {
    static final double TOLERANCE = 0.1;

    /** What is wanted of a metric, in terms of which all pods are compared. */
    private interface Ratio {
        double of(Map<String, Long> used);
    }

    /**
     * For a target in percent of what pods ask for.
     *
     * @param current how many replicas there are
     * @param requests what each pod asks for, in thousandths; all pods
     */
    static Proposal ofUtilization(int current, int target, PodGroups pods, Map<String, Long> requests) {
        Ratio ratio = used -> 100.0 * sum(used) / requested(used, requests) / target;
        int replicas = replicas(current, pods, ratio,
                name -> requests.getOrDefault(name, 0L) * Math.max(100, target) / 100);
        long asked = requested(pods.counted(), requests);
        return new Proposal(replicas, (int) (sum(pods.counted()) * 100 / asked),
                sum(pods.counted()) / pods.counted().size());
    }

    /** For a target that is an amount for each pod, in thousandths. */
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
