package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.ProcessResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis sets its handler once in each JVM, so the test needs a new one. */
@Tag("integration")
class ExceptionHandlerTest {
    @Test
    void theApplicationKeepsItsHandlerOfUncaughtExceptions(@TempDir Path folder) throws Exception {
        ProcessResult result = ProcessResult.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Application.class.getName(),
                folder.toString(), Integer.toString(Ports.next()));

        assertThat(result.output()).contains("reported: its own error");
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
                System.out.println("reported: " + failure.getMessage());
                Runtime.getRuntime().halt(1);
            });
            RaftConfig config = RaftConfig.builder("a", List.of(RaftMember.parse("a=127.0.0.1:" + arguments[1])))
                    .insecure().bind("127.0.0.1").dataDir(Path.of(arguments[0])).build();
            try (SystemTime time = new SystemTime("time");
                    RaftNode ignored = RaftNode.start(config, time, InstantSource.system())) {
                throw new IllegalStateException("its own error");
            }
        }
    }
}
