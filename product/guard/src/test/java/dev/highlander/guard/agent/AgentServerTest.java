package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.ProcessResult;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Tag("integration")
@Timeout(120)
class AgentServerTest {

    /** Connects as a node does, and prints the echo of its ping. */
    private static final String PING = "$SIG{PIPE} = 'IGNORE'; $s = IO::Socket::UNIX->new(shift) or die; syswrite $s, qq(\\0p); sysread $s, $echo, 1; print $echo";

    @AutoClose
    private final SystemTime time = new SystemTime("test-timer");

    @Test
    void onlyItsOwnUserIsServed(@TempDir Path folder) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Path path = folder.resolve("agents");
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(path));
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
            FutureTask<Boolean> server = new FutureTask<>(() -> {
                new AgentServer(socket, time, InstantSource.system()).run(OutputStream.nullOutputStream());
                return true;
            });
            Thread.ofPlatform().daemon().start(server);
            try {
                assertThat(ping("0", path)).isEqualTo("p");
                assertThat(ping("999", path)).isEmpty();
            } finally {
                server.cancel(true);
            }
        }
    }

    private static String ping(String user, Path socket) throws Exception {
        return ProcessResult.of("setpriv", "--reuid", user, "perl", "-MIO::Socket::UNIX", "-e", PING, socket.toString())
                .successfulOutput();
    }
}
