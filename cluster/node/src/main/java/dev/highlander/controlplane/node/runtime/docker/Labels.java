package dev.highlander.controlplane.node.runtime.docker;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.util.Map;

/** The labels and names of our Docker containers. */
final class Labels {
    /** The runtime's directory, which lets several runtimes share an engine. */
    static final String OWNER = "dev.highlander.owner";
    /** The pod's UID. */
    static final String POD = "dev.highlander.pod";
    /** The container's name in the pod; absent on the pause container. */
    static final String CONTAINER = "dev.highlander.container";
    /** The attempt number. */
    static final String ATTEMPT = "dev.highlander.attempt";
    /** The number of consecutive short runs. */
    static final String STREAK = "dev.highlander.streak";

    private Labels() {}

    static Map<String, String> of(String owner, Launch launch) {
        Attempt attempt = launch.attempt();
        return Map.of(OWNER, owner, POD, attempt.pod().value(), CONTAINER, attempt.container(), ATTEMPT,
                Integer.toString(attempt.number()), STREAK, Integer.toString(launch.streak()));
    }

    static Map<String, String> ofNetwork(String owner, PodUid pod) {
        return Map.of(OWNER, owner, POD, pod.value());
    }

    static Attempt attempt(Map<String, String> labels) {
        return new Attempt(new PodUid(labels.getOrDefault(POD, "")), labels.getOrDefault(CONTAINER, ""),
                Integer.parseInt(labels.getOrDefault(ATTEMPT, "0")));
    }

    /** The engine refuses a second container of the same name, which keeps an attempt from being started twice. */
    static String name(Attempt attempt) {
        return "highlander-" + attempt.pod() + "-" + attempt.container() + "-" + attempt.number();
    }

    static String networkName(PodUid pod) {
        return "highlander-" + pod;
    }
}
