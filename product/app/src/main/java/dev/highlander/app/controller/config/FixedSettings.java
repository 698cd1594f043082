package dev.highlander.app.controller.config;

import dev.highlander.resources.config.HighlanderConfig;
import java.util.List;
import java.util.Map;

/** The settings that apply only from a start. */
final class FixedSettings {
    private FixedSettings() {}

    /** The top-level keys under which two configurations differ. */
    static List<String> changed(HighlanderConfig started, HighlanderConfig next) {
        Map<String, Object> before = byKey(started);
        return byKey(next).entrySet().stream()
                .filter(setting -> !setting.getValue().equals(before.get(setting.getKey())))
                .map(Map.Entry::getKey).sorted().toList();
    }

    private static Map<String, Object> byKey(HighlanderConfig config) {
        return Map.ofEntries(Map.entry("id", config.id()), Map.entry("tenant", config.tenant()),
                Map.entry("port", config.port()),
                Map.entry("console", config.console()), Map.entry("storageType", config.storageType()),
                Map.entry("redis", config.redis()),
                Map.entry("databaseURL", config.databaseUrl()), Map.entry("raft", config.raft()),
                Map.entry("cluster", config.cluster()),
                Map.entry("logging", config.logging()), Map.entry("leader", config.leader()),
                Map.entry("metrics", config.metrics()),
                Map.entry("allNamespaces", config.allNamespaces()),
                Map.entry("remainsFollower", config.remainsFollower()),
                Map.entry("guard", config.guard()));
    }
}
