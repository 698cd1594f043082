package dev.highlander.testsupport;

import java.util.Collection;

/** When a test runs, chosen by its JUnit tags; {@code docs/internals/testing.md} says which tier a test belongs to. */
public enum Tier {
    /** No tag: {@code mvn verify}. */
    UNIT,
    /** {@code @Tag("integration")}: {@code mvn verify -Pintegration}. */
    INTEGRATION,
    /** {@code @Tag("long")}, also inside an integration test: {@code mvn verify -Plong}. */
    LONG;

    /** Only unit tests run side by side in a JVM. */
    private static volatile Tier running = UNIT;

    /** The tier of a test with these tags, its class's included. */
    public static Tier of(Collection<String> tags) {
        if (tags.contains("long")) {
            return LONG;
        }
        return tags.contains("integration") ? INTEGRATION : UNIT;
    }

    /** Records that a test of this tier starts, and applies the tier's defaults. */
    public void enter() {
        running = this;
        Waits.useDefaultsOf(this);
        // Every test's server has just started. The tests of this wait turn it on in their store's settings.
        System.setProperty("highlander.restart-wait", "false");
    }

    /**
     * Keeps plain {@code mvn verify} fast and independent of the machine.
     *
     * @param what the server or tool that the running test is about to use
     * @throws IllegalStateException in a unit test
     */
    public static void rejectUnitTest(String what) {
        if (running == UNIT) {
            throw new IllegalStateException("a unit test must not use " + what + "; add @Tag(\"integration\") to it");
        }
    }
}
