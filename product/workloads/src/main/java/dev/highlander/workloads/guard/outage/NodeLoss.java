package dev.highlander.workloads.guard.outage;

import dev.highlander.workloads.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.outage.OutagePart.Rest;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the loss of one node would do to singletons, guarded or not.
 *
 * @param hostsApiServer whether the only API server is known to run on it
 * @param effects the worst first
 */
public record NodeLoss(String node, boolean hostsApiServer, List<Effect> effects) {
    /** From the worst to the best. */
    public enum Outcome {
        STAYS_DOWN,
        /** The program runs on another node, and its guard stops it. */
        STOPS, UNKNOWN, MOVES;

        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /**
     * What happens to one pod's program.
     *
     * @param name its workload's
     * @param after how soon it moves or stops; empty if it does neither
     * @param cause empty for an ordinary failover
     */
    public record Effect(String name, Pod pod, Outcome outcome, String after, String cause, String remedy) {
        static Effect of(String name, Pod pod, Delay outage, String cause, String remedy) {
            return outage.rest() == Rest.INDEFINITE
                    ? new Effect(name, pod, Outcome.STAYS_DOWN, "", cause, remedy)
                    : new Effect(name, pod, Outcome.MOVES, outage.figures(), cause, remedy);
        }

        static Effect unknown(String name, Pod pod, String why) {
            return new Effect(name, pod, Outcome.UNKNOWN, "", why, "");
        }

        public String namespace() {
            return pod.getMetadata().getNamespace();
        }

        public boolean guarded() {
            return GuardedPod.isGuarded(pod.getSpec());
        }

        private Map<String, Object> document() {
            return new TreeMap<>(Map.of("namespace", namespace(), "name", name, "pod", pod.getMetadata().getName(),
                    "node", pod.getSpec().getNodeName(), "guarded", guarded(), "outcome",
                    outcome.text().replace(' ', '-'),
                    "after", after, "cause", cause, "remedy", remedy));
        }
    }

    /** The counts in one sentence. */
    public String summary() {
        return "If " + node + " is lost" + (hostsApiServer ? ", and with it the only API server: " : ": ")
                + count(Outcome.MOVES) + " would move, " + count(Outcome.STAYS_DOWN) + " would stay down, "
                + count(Outcome.STOPS) + " would stop on other nodes"
                + (count(Outcome.UNKNOWN) == 0 ? "" : ", " + count(Outcome.UNKNOWN) + " unknown");
    }

    /** As the console and {@code doctor -o json} send it. */
    public Map<String, Object> document() {
        return new TreeMap<>(Map.of("node", node, "hostsApiServer", hostsApiServer, "summary", summary(),
                "workloads", effects.stream().map(Effect::document).toList()));
    }

    private long count(Outcome outcome) {
        return effects.stream().filter(effect -> effect.outcome == outcome).count();
    }
}
