package dev.highlander.console.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketOwnersTest {
    private static final String CLIENT = "0100007F:C350";
    private static final String SERVER = "0100007F:1F90";
    private static final String MAPPED = "0000000000000000FFFF0000";
    private static final long OTHER = 4_000_000_000L;

    private final Path process;
    private final int own;

    SocketOwnersTest(@TempDir Path process) throws IOException {
        this.process = process;
        this.own = (int) Files.getAttribute(process, "unix:uid");
    }

    @Test
    void rootAndTheOwnAccountAreAdmitted() throws IOException {
        assertThat(admits("tcp", row(CLIENT, SERVER, 0, 7))).isTrue();
        assertThat(admits("tcp", row(CLIENT, SERVER, own, 7))).isTrue();
    }

    @Test
    void anIpv6SocketWithAMappedAddressIsFound() throws IOException {
        assertThat(admits("tcp6", row(MAPPED + CLIENT, MAPPED + SERVER, own, 7))).isTrue();
    }

    @Test
    void theServersEndOfTheConnectionDoesNotCount() throws IOException {
        assertThat(admits("tcp", row(SERVER, CLIENT, own, 6) + row(CLIENT, SERVER, OTHER, 7))).isFalse();
    }

    @Test
    void aSocketOfRootWithTheSamePortsDoesNotCount() throws IOException {
        assertThat(admits("tcp", row("0200007F:C350", SERVER, 0, 5) + row(CLIENT, "0200007F:1F90", 0, 6)
                + row(CLIENT, SERVER, OTHER, 7))).isFalse();
    }

    @Test
    void aClosedSocketIsNotRoots() throws IOException {
        assertThat(admits("tcp", row(CLIENT, SERVER, 0, 0))).isFalse();
    }

    @Test
    void nobodyIsAdmittedWithoutTheTables() throws IOException {
        assertThat(admits("other", "")).isFalse();
        assertThat(new SocketOwners(process).isAvailable()).isFalse();
    }

    private boolean admits(String table, String rows) throws IOException {
        Files.writeString(Files.createDirectories(process.resolve("net")).resolve(table),
                "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
                        + rows);
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        return new SocketOwners(process).isRootOrOwn(new InetSocketAddress(loopback, 50_000),
                new InetSocketAddress(loopback, 8080));
    }

    private static String row(String local, String remote, long uid, int inode) {
        return "   3: " + local + " " + remote + " 01 00000000:00000000 00:00000000 00000000  " + uid + "        0 "
                + inode + " 1 0000000000000000 20 4 30 10 -1\n";
    }
}
