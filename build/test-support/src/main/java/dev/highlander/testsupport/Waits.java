package dev.highlander.testsupport;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/** Waits for conditions. A bound only ends a test that has failed, so it is generous; plain {@code await()} has a minute. */
public final class Waits {
    /** {@code scripts/mutations} shortens it, because most of its tests are meant to fail. */
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("highlander.test.wait-seconds", 60));
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(4);

    private Waits() {}

    /** Returns as soon as the assertions hold. An exception fails the test. */
    public static void eventually(ThrowingRunnable assertions) {
        await().pollInterval(Duration.ofMillis(20)).untilAsserted(assertions);
    }

    /** The same where an exception means "not yet", as when an object does not exist or has no status. */
    public static void eventuallyIgnoringExceptions(ThrowingRunnable assertions) {
        await().pollInterval(Duration.ofMillis(20)).ignoreExceptions().untilAsserted(assertions);
    }

    /** A wait of minutes, for conditions that need several JVMs to start or a lease to expire. */
    public static ConditionFactory awaitLong() {
        return await().atMost(LONG_TIMEOUT).pollInterval(Duration.ofMillis(200));
    }

    /** A unit test's condition reads memory. That of another test usually sends a request, and must not keep the server busy. */
    static void useDefaultsOf(Tier tier) {
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(tier == Tier.UNIT ? 10 : 100));
    }
}
