package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class ReleaseTest {
    @Test
    void missingHistorySkipsATestAndNamesTheRemedy(@TempDir Path empty) {
        assertThatThrownBy(() -> Release.LATEST.archive(empty.resolve("clone"), empty, Map.of()))
                .isInstanceOf(TestAbortedException.class).hasMessageContaining("git fetch --unshallow");
    }

    @Test
    void missingHistoryFailsInContinuousIntegration(@TempDir Path empty) {
        assertThatThrownBy(() -> Release.LATEST.archive(empty.resolve("clone"), empty, Map.of("CI", "true")))
                .isInstanceOf(IllegalStateException.class).hasMessageContaining(Release.LATEST.commit());
    }
}
