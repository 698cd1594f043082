package dev.highlander.ownership.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Highlander;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.ProcessResult;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class OldNettyTest {
    /** Without one of its jars, Netty lacks classes that Lettuce needs, as 4.1 does for Lettuce 7. */
    @Test
    void theErrorNamesTheLettuceToUse() throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("netty-resolver")).collect(Collectors.joining(File.pathSeparator));

        ProcessResult result = ProcessResult.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", classPath, Application.class.getName(),
                "redis://127.0.0.1:" + Ports.next());

        assertThat(result.output()).contains("NoClassDefFoundError: io/netty", "use io.lettuce:lettuce-core 6.8");
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            Highlander.connect(arguments[0]).close();
        }
    }
}
