package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ProcessResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In a JVM of its own with a hosts file, since a JVM reads the setting only once. */
@Tag("integration")
class DnsCacheTest {
    @Test
    void aChangedAddressIsResolvedBeforeTheDefaultCacheWouldExpire(@TempDir Path folder) throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.2 member\n");
        assertThat(ProcessResult.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=" + hosts, "-cp", System.getProperty("java.class.path"), Lookups.class.getName(),
                hosts.toString()).output())
                .contains("moved to 127.0.0.3");
    }

    /** Looks a name up, moves it, and looks again for less than the JVM's own 30 seconds. */
    static final class Lookups {
        private Lookups() {}

        public static void main(String[] arguments) throws IOException {
            DnsCache.shorten();
            String first = address();
            Files.writeString(Path.of(arguments[0]), "127.0.0.3 member\n");
            System.out.println("moved to "
                    + await().atMost(Duration.ofSeconds(25)).until(Lookups::address, now -> !now.equals(first)));
        }

        private static String address() throws UnknownHostException {
            return InetAddress.getAllByName("member")[0].getHostAddress();
        }
    }
}
