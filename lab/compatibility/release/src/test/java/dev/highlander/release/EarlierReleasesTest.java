package dev.highlander.release;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Repeats the tests that use {@link Releases} with the releases before the latest. In the long tier, so that CI does not grow with each release. */
@Tag("long")
class EarlierReleasesTest {
    @Nested
    class Data extends StoredDataTest {}

    @Nested
    class MySqlData extends StoredMySqlDataTest {}

    @Nested
    class Inject extends InjectUpgradeTest {}

    @Nested
    class Witnesses extends WitnessUpgradeTest {}

    @Nested
    class Gates extends GateUpgradeTest {
        Gates(Release release, @TempDir Path directory) throws IOException, InterruptedException {
            super(release, directory);
        }
    }
}
