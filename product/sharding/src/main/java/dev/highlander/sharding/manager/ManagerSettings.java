package dev.highlander.sharding.manager;

import java.time.Duration;
import java.util.List;

/**
 * Settings that apply to all of a manager's configs.
 *
 * @param image the default worker image
 * @param command the default worker command; {@code --config NAME} is appended
 * @param gathering how long the initial assignment waits for all workers to join
 */
public record ManagerSettings(String image, List<String> command, Duration gathering) {
    /** Runs workers from Highlander's own image. */
    public static final ManagerSettings DEFAULT = new ManagerSettings("highlander",
            List.of("highlander", "shards", "worker"), Duration.ofSeconds(10));

    public ManagerSettings {
        command = List.copyOf(command);
    }
}
