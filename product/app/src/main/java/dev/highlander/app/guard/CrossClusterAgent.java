package dev.highlander.app.guard;

import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.guard.agent.PodAgent;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.config.Setting;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** {@code highlander-guard agent} in a pod whose lease also counts in other clusters. Unlike the plain agent it needs the stores' client libraries. */
public final class CrossClusterAgent {
    private CrossClusterAgent() {}

    /** Runs until the pod ends. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        HighlanderConfig config;
        try {
            config = config(System.getenv());
        } catch (InvalidConfigException e) {
            e.problems().forEach(problem -> System.err.println("Secret " + PodLayout.STORE_SECRET + ": " + problem));
            System.exit(2);
            return;
        }
        InstantSource clock = InstantSource.system();
        try (SystemTime time = new SystemTime("timer"); LeaseStore store = OwnershipStores.forGuard(config, () -> {
            throw new IllegalStateException("a store that clusters share needs no Kubernetes client");
        }, time, clock)) {
            PodAgent.runWith(store, System.getenv(), time, clock);
        }
    }

    /** The store that the controller has named, unless the variables from the Secret name it differently. */
    static HighlanderConfig config(Map<String, String> environment) throws InvalidConfigException {
        Map<String, String> settings = new HashMap<>(environment);
        String url = environment.getOrDefault(Variable.GUARD_STORE.name(), "");
        boolean redis = url.startsWith("redis");
        settings.put(Setting.STORAGE_TYPE.variable(), redis ? "redis" : "db");
        settings.put(Setting.CLUSTER_NAME.variable(), environment.getOrDefault(Variable.GUARD_CLUSTER.name(), ""));
        if (!redis) {
            settings.putIfAbsent(Setting.DATABASE_URL.variable(), url);
        } else if (!settings.containsKey(Setting.REDIS_ADDR.variable())) {
            settings.putIfAbsent(Setting.REDIS_URI.variable(), url);
        }
        return ConfigReader
                .read(PodLayout.STORE_SECRET, "{}", new ConfigSources(Optional.empty(), settings, Map.of(), "guard"))
                .config();
    }
}
