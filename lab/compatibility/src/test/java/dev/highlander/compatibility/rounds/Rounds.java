package dev.highlander.compatibility.rounds;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The operator's work. Each update sets a new round number in a ConfigMap, and the reconciler copies it to an
 * annotation after a delay.
 */
final class Rounds {
    /** The label key that selects the operator's objects. */
    static final String LABEL = "app";
    /** The value of {@link #LABEL}. */
    static final String VALUE = "rounds";
    /** The data key that holds the round number. */
    static final String ROUND = "round";
    private static final String ANSWER = "answer";

    private Rounds() {}

    /**
     * Reconciles an object.
     *
     * @param lasting the simulated work time before the write
     * @return the write; empty if the object was up to date
     */
    static Optional<Effect> answer(KubernetesClient client, ConfigMap object, String replica, Duration lasting,
            InstantSource clock) throws InterruptedException {
        String round = Objects.requireNonNullElse(object.getData(), Map.<String, String>of()).getOrDefault(ROUND, "0");
        Map<String, String> notes = Objects.requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
        if (round.equals(notes.get(ANSWER))) {
            return Optional.empty();
        }
        long begin = clock.millis();
        Thread.sleep(lasting);
        // Patch without a resourceVersion, as many operators do, so that only fencing can reject a stale write.
        String patch = "{\"metadata\":{\"annotations\":{\"" + ANSWER + "\":\"" + round + "\",\"by\":\"" + replica
                + "\"}}}";
        long sent = clock.millis();
        ConfigMap written = client.configMaps().inNamespace(object.getMetadata().getNamespace())
                .withName(object.getMetadata().getName()).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
        return Optional.of(new Effect(replica, object.getMetadata().getName(), Long.parseLong(round), begin, sent,
                clock.millis(), Long.parseLong(written.getMetadata().getResourceVersion())));
    }
}
