package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the user interface with the snapshots of the latest release. With {@code -Dhighlander.snapshots=write} it first takes them from the release. */
class SurfaceTest {
    private static final Path SNAPSHOTS = Build.current().home()
            .resolve("lab/compatibility/release/src/test/snapshots");

    @TempDir
    static Path current;

    @BeforeAll
    static void takeInventory() throws IOException, InterruptedException {
        if ("write".equals(System.getProperty("highlander.snapshots"))) {
            take(Release.LATEST.build(), Files.createDirectories(SNAPSHOTS));
        }
        take(Build.current(), current);
    }

    @ParameterizedTest
    @EnumSource
    void everythingThatWasReleasedIsStillOfferedOrRecordedAsABreak(Surface surface) throws IOException {
        Path snapshot = SNAPSHOTS.resolve(surface.fileName());
        assertThat(snapshot).isNotEmptyFile();
        List<String> breaks = Inventory.read(snapshot).breaksIn(Inventory.read(current.resolve(surface.fileName())));
        String check = surface.name().toLowerCase(Locale.ROOT);
        assertThat(String.join("\n", DeliberateBreaks.ofWorkingTree().problems(check, breaks)))
                .as("incompatible with %s; undo the change, or record it in %s", snapshot, DeliberateBreaks.FILE)
                .isEmpty();
    }

    private static void take(Build build, Path directory) throws IOException, InterruptedException {
        try (Child child = build.start(current.resolve("inventory.log"), Surface.class, directory)) {
            child.awaitSuccess();
        }
    }
}
