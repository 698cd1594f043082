package dev.highlander.app.cli;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.resources.config.Setting;
import dev.highlander.resources.schema.Spans;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the TTL of the lease by which a control plane component is elected. A failover needs the scheduler and the
 * controller manager as well as the controller, so a shorter lease for the controller shortens theirs too.
 */
public final class ComponentLeases {
    private static final Set<String> SHORTENED = Set.of("kube-scheduler", "kube-controller-manager");
    /** A new leader lists every pod, which would make a shorter lease expire on a busy server. */
    private static final Duration SHORTEST = Duration.ofSeconds(5);

    private ComponentLeases() {}

    /**
     * Reads the variable itself, because the configuration also has the short default of Raft.
     *
     * @throws UserError if the variable is malformed
     */
    public static Duration ttl(String lease, Map<String, String> environment) {
        String variable = Setting.LEADER_LOCK_TTL.variable();
        String text = environment.getOrDefault(variable, "").strip();
        if (text.isEmpty() || !SHORTENED.contains(lease)) {
            return ElectorConfig.DEFAULT_TTL;
        }
        Duration ttl = Spans.parse(text.matches("[0-9]+") ? text + "s" : text).orElseThrow(() -> new UserError(
                variable + ": found `" + text + "`, expected a number of seconds or a duration, such as `5s`"));
        return Duration.ofMillis(Math.clamp(ttl.toMillis(), SHORTEST.toMillis(), ElectorConfig.DEFAULT_TTL.toMillis()));
    }
}
