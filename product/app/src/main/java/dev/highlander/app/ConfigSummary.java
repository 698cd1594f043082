package dev.highlander.app;

import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.Setting;
import java.util.ArrayList;
import java.util.List;

/** What {@code validate} says of a configuration: its workloads, and the main settings that differ from their defaults. */
final class ConfigSummary {
    private static final int MAX_NAMED = 10;

    private ConfigSummary() {}

    static String of(HighlanderConfig config) {
        List<String> names = config.workloads().stream().limit(MAX_NAMED).map(each -> each.key().toString()).toList();
        String workloads = names.isEmpty() ? "no workloads" : String.join(", ", names);
        if (config.workloads().size() > MAX_NAMED) {
            workloads += " and " + (config.workloads().size() - MAX_NAMED) + " more";
        }

        List<String> settings = new ArrayList<>();
        addIfChanged(settings, Setting.TENANT, config.tenant());
        addIfChanged(settings, Setting.PORT, Integer.toString(config.port()));
        addIfChanged(settings, Setting.NAMESPACE, config.namespace());
        addIfChanged(settings, Setting.STORAGE_TYPE, config.storageType().toString());
        addIfChanged(settings, Setting.REDIS_ADDR, config.redis().addr().toString());
        config.databaseUrl().ifPresent(url -> addIfChanged(settings, Setting.DATABASE_URL, url.toString()));
        addIfChanged(settings, Setting.CLUSTER_NAME, config.cluster().name());
        return settings.isEmpty() ? workloads : workloads + "; " + String.join(" ", settings);
    }

    private static void addIfChanged(List<String> settings, Setting setting, String value) {
        if (!value.equals(setting.byDefault())) {
            settings.add(setting.key() + "=" + value);
        }
    }
}
