package dev.highlander.server.processes;

import dev.highlander.resources.config.Setting;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The singleton controllers of {@code up}.
 *
 * @param store the settings of the lease store that flags have asked for; empty if {@code up} chooses
 */
public record ControllerGroup(int count, Map<Setting, String> store) {
    public static ControllerGroup of(int count) {
        return new ControllerGroup(count, Map.of());
    }

    public boolean usesConfiguredStore() {
        return !store.isEmpty();
    }

    /** The settings as flags, for this process. */
    public Map<String, String> flags() {
        return by(Setting::flag);
    }

    /** The settings as variables, for child processes: a URL may contain a password. */
    public Map<String, String> environment() {
        return by(Setting::variable);
    }

    private Map<String, String> by(Function<Setting, String> name) {
        return store.entrySet().stream()
                .collect(Collectors.toMap(setting -> name.apply(setting.getKey()), Map.Entry::getValue));
    }
}
