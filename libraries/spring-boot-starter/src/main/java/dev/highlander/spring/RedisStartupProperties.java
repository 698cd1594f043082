package dev.highlander.spring;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The property {@code highlander.redis.startup-timeout}.
 *
 * @param startupTimeout Takes the place of highlander.startup-timeout if the store is Redis.
 */
@ConfigurationProperties("highlander.redis")
record RedisStartupProperties(@Nullable Duration startupTimeout) {
    RedisStartupProperties {
        if (startupTimeout != null && startupTimeout.isNegative()) {
            throw new IllegalArgumentException(
                    "highlander.redis.startup-timeout: " + startupTimeout + ", expected zero or more");
        }
    }
}
