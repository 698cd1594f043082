package dev.highlander.server.up;

import dev.highlander.app.cli.UserError;
import dev.highlander.resources.config.Setting;
import dev.highlander.server.processes.ControllerGroup;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that make the controllers of {@code up} elect on Redis or a database. A config file alone never does. */
final class ElectionOptions {
    @Option(names = "--storage-type", paramLabel = "TYPE", description = "Elect the leading controller on redis or db, as the flags below, the environment or the file describe it. Default: as under --controllers.")
    @Nullable
    String type;

    @Option(names = "--redis-addr", paramLabel = "HOST:PORT", description = "Elect on this Redis; implies --storage-type redis.")
    @Nullable
    String redisAddress;

    @Option(names = "--database-url", paramLabel = "URL", description = "Elect on this database: postgres://user@host:5432/name; implies --storage-type db.")
    @Nullable
    String databaseUrl;

    /**
     * The controllers to start.
     *
     * @throws UserError if the flags contradict each other
     */
    ControllerGroup group(int count) {
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        Set<String> types = new TreeSet<>();
        if (type != null) {
            if (!Set.of("redis", "db").contains(type)) {
                throw new UserError(
                        "--storage-type " + type + ": expected redis or db; without the flag, up elects by itself");
            }
            types.add(type);
        }
        if (redisAddress != null) {
            types.add("redis");
            settings.put(Setting.REDIS_ADDR, redisAddress);
        }
        if (databaseUrl != null) {
            types.add("db");
            settings.put(Setting.DATABASE_URL, databaseUrl);
        }
        if (types.size() > 1) {
            throw new UserError(
                    "--storage-type, --redis-addr and --database-url name both Redis and a database; choose one");
        }
        if (count == 0 && !types.isEmpty()) {
            throw new UserError(
                    "--controllers 0 holds no election; give the lease store's flags to \"highlander controller\"");
        }
        types.forEach(chosen -> settings.put(Setting.STORAGE_TYPE, chosen));
        return new ControllerGroup(count, settings);
    }
}
