package dev.highlander.bench.operators;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The work that every replica does: an object says which round it is in, and gets an answer with that number after a while. */
public final class Rounds {
    /** Label of all objects that take part, and its value. */
    public static final String LABEL = "app";
    /** See {@link #LABEL}. */
    public static final String VALUE = "rounds";
    /** Field of an object's data: its round. */
    public static final String ROUND = "round";
    private static final String ANSWER = "answer";

    private Rounds() {}

    /**
     * Answers an object, unless it has its answer.
     *
     * @param lasting how long the work takes before its effect is written
     * @return what was done; nothing if there was nothing to do
     */
    public static Optional<Effect> answer(KubernetesClient client, ConfigMap object, String replica, Duration lasting,
            InstantSource clock) throws InterruptedException {
        String round = Objects.requireNonNullElse(object.getData(), Map.<String, String>of()).getOrDefault(ROUND, "0");
        Map<String, String> notes = Objects.requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
        if (round.equals(notes.get(ANSWER))) {
            return Optional.empty();
        }
        long begin = clock.millis();
        Thread.sleep(lasting);
        // Without the version that was read, as many operators write: nothing but a fence can refuse it.
        String patch = "{\"metadata\":{\"annotations\":{\"" + ANSWER + "\":\"" + round + "\",\"by\":\"" + replica
                + "\"}}}";
        long sent = clock.millis();
        ConfigMap written = client.configMaps().inNamespace(object.getMetadata().getNamespace())
                .withName(object.getMetadata().getName()).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
        return Optional.of(new Effect(replica, object.getMetadata().getName(), Long.parseLong(round), begin, sent,
                clock.millis(), Long.parseLong(written.getMetadata().getResourceVersion())));
    }
}
