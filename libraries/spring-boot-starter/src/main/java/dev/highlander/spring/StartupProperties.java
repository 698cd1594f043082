package dev.highlander.spring;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code highlander} for the start of the application and of its store.
 *
 * @param startupTimeout How long the start tries to use the store before it fails. With 0, the application starts while the store is down.
 * @param restartWait Whether a server that has started without its data grants no lease until it has been up for that lease's TTL. Turn it
 *            off in tests.
 */
@ConfigurationProperties("highlander")
record StartupProperties(@DefaultValue("15s") Duration startupTimeout, @DefaultValue("true") boolean restartWait) {
    StartupProperties {
        if (startupTimeout.isNegative()) {
            throw new IllegalArgumentException(
                    "highlander.startup-timeout: " + startupTimeout + ", expected zero or more");
        }
    }
}
