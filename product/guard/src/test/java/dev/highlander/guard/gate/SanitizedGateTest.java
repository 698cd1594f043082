package dev.highlander.guard.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The gate under AddressSanitizer and UndefinedBehaviorSanitizer. */
@EnabledOnOs(OS.LINUX)
@Tag("integration")
class SanitizedGateTest extends GateContract {
    private static final Path BUILD = Path.of("target/sanitized/highlander-gate");

    SanitizedGateTest(@TempDir Path folder) throws IOException {
        super(folder);
        rig.use(BUILD);
    }

    @BeforeAll
    static void build() throws Exception {
        Process compiler = ChildProcesses
                .start(new ProcessBuilder("sh", "src/main/c/build.sh", BUILD.toString(), "--sanitize")
                        .redirectErrorStream(true));
        assertThat(compiler.getInputStream()).isEmpty();
        assertThat(compiler.waitFor()).isZero();
    }
}
