package dev.highlander.resources.config;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds Redis settings that have no effect because of other settings.
 *
 * <p>If the URI overrides a setting, that is only a warning, and the URI still wins. Otherwise an upgrade could switch
 * to another database or user, and the new controllers would no longer exclude the old ones.
 */
final class RedisConflicts {
    /** The credentials end at the last {@code @}. */
    private static final Pattern URI_PARTS = Pattern
            .compile("(?<scheme>[^:]+)://(?:(?<credentials>.*)@)?[^/#]*(?:/0*(?<db>[^#]*))?(?:#.*)?");

    private final HighlanderConfig.Redis redis;
    private final Function<Setting, Optional<Location>> written;
    private final List<Problem> found = new ArrayList<>();

    private RedisConflicts(HighlanderConfig.Redis redis, Function<Setting, Optional<Location>> written) {
        this.redis = redis;
        this.written = written;
    }

    /**
     * Compares the settings with each other.
     *
     * @param written where a setting is set; empty if it is not
     */
    static List<Problem> find(HighlanderConfig.Redis redis, Function<Setting, Optional<Location>> written) {
        RedisConflicts conflicts = new RedisConflicts(redis, written);
        Matcher uri = URI_PARTS.matcher(redis.uri().reveal());
        boolean hasUri = uri.matches();
        if (hasUri) {
            conflicts.besideUri(uri);
        }
        conflicts.needing(hasUri ? uri.group("scheme").toLowerCase(Locale.ROOT) : "redis");
        return conflicts.found;
    }

    private void besideUri(Matcher uri) {
        String db = Optional.ofNullable(uri.group("db")).filter(text -> !text.isEmpty()).orElse("0");
        if (redis.db() != 0 && !db.equals(Integer.toString(redis.db()))) {
            warn(Setting.REDIS_DB,
                    "is not used beside redis.uri, which selects database " + db + "; remove it, or put /"
                            + redis.db() + " after the URI's port and restart all controllers together");
        }
        String credentials = uri.group("credentials");
        if (credentials == null) {
            return;
        }
        if (redis.username().isEmpty()) {
            warn(Setting.REDIS_PASSWORD, "is not used, because redis.uri has a password; keep one of the two");
        } else if (redis.password().isPresent() || credentials.indexOf(':') > 0) {
            warn(Setting.REDIS_USERNAME, (redis.password().isPresent()
                    ? "replaces, together with redis.password, the credentials"
                    : "replaces the user") + " in redis.uri; keep one of the two");
        }
    }

    private void needing(String scheme) {
        if (!scheme.endsWith("-sentinel")) {
            String expected = "expected a redis.uri that begins with redis-sentinel:// or rediss-sentinel://";
            refuse(Setting.REDIS_SENTINEL_USERNAME, expected);
            refuse(Setting.REDIS_SENTINEL_PASSWORD, expected);
        } else if (!redis.sentinelPassword().isPresent()) {
            refuse(Setting.REDIS_SENTINEL_USERNAME, "expected redis.sentinelPassword, too");
        }
        if (!scheme.startsWith("rediss")) {
            String expected = "expected a redis.uri with TLS: rediss://, rediss-sentinel:// or rediss-cluster://";
            refuse(Setting.REDIS_CA_FILE, expected);
            refuse(Setting.REDIS_CERT_FILE, expected);
        }
        if (redis.keyFile().isEmpty()) {
            refuse(Setting.REDIS_CERT_FILE, "expected redis.keyFile, too");
        }
        if (redis.certFile().isEmpty()) {
            refuse(Setting.REDIS_KEY_FILE, "expected redis.certFile, too");
        }
    }

    private void warn(Setting setting, String what) {
        written.apply(setting).ifPresent(at -> found.add(Problem.warning(at, setting.key(), what)));
    }

    private void refuse(Setting setting, String expected) {
        written.apply(setting).ifPresent(at -> found.add(Problem.missing(at, setting.key(), expected)));
    }
}
