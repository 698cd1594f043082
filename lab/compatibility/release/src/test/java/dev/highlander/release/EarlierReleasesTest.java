package dev.highlander.release;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Repeats the tests that use {@link Releases} with the releases before the latest. In the long tier, so that CI does not grow with each release. */
@Tag("long")
class EarlierReleasesTest {
    @Nested
    class Data extends StoredDataTest {}

    @Nested
    class MySqlData extends StoredMySqlDataTest {}

    @Nested
    class Inject extends InjectUpgradeTest {}
}
