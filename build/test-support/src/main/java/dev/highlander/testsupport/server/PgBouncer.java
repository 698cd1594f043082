package dev.highlander.testsupport.server;

import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real PgBouncer in transaction mode before a server. The test is skipped where it is not installed. */
public final class PgBouncer implements AutoCloseable {
    private final int port;
    private final Process process;

    /**
     * Starts one that lets the user {@code postgres} in.
     *
     * @param folder for its files
     */
    public PgBouncer(PostgresServer server, Path folder) throws IOException {
        Path program = Tools.require("pgbouncer");
        port = Ports.next();
        // Round robin, so that one client's transactions meet different sessions.
        Path settings = Files.writeString(folder.resolve("pgbouncer.ini"), """
                [databases]
                * = host=127.0.0.1 port=%s user=postgres
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %s
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                server_round_robin = 1
                """.formatted(server.port(), port));
        List<String> command = new ArrayList<>(List.of(program.toString(), settings.toString()));
        if (System.getProperty("user.name").equals("root")) {
            command.add(1, "--user=nobody");
        }
        process = ChildProcesses.start(new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(folder.resolve("pgbouncer.log").toFile()));
        await().ignoreException(ConnectException.class).until(() -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
            }
        });
    }

    /** Where it listens. */
    public int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
