package dev.highlander.sharding.manager;

import java.time.Duration;
import java.util.List;

/**
 * What holds for all configs of a manager.
 *
 * @param image of workers whose config names none
 * @param command of workers whose config names none; {@code --config NAME} is added
 * @param gathering how long the first workers of a config wait for the others before the ring is dealt out
 */
public record ManagerSettings(String image, List<String> command, Duration gathering) {
    /** Workers of the same build in a container. */
    public static final ManagerSettings DEFAULT = new ManagerSettings("highlander",
            List.of("highlander", "shards", "worker"), Duration.ofSeconds(10));

    public ManagerSettings {
        command = List.copyOf(command);
    }
}
