package dev.highlander.testsupport.server;

import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** A real MariaDB on loopback with the database {@code shop}, which checks no login. The test is skipped where it is not installed. */
public final class MariaDbServer implements AutoCloseable {
    private final int port;
    private final Process process;

    /** Without privilege tables it starts on an empty folder, which saves the installer's seconds. */
    public MariaDbServer(Path folder) throws IOException {
        Path program = Tools.require("mariadbd");
        port = Ports.next();
        Path data = Files.createDirectories(folder.resolve("data/shop")).getParent();
        Path log = folder.resolve("server.log");
        process = ChildProcesses.start(
                new ProcessBuilder(program.toString(), "--no-defaults", "--user=" + System.getProperty("user.name"),
                        "--datadir=" + data, "--socket=" + folder.resolve("socket"), "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--skip-grant-tables", "--innodb-log-file-size=4M", "--innodb-buffer-pool-size=16M")
                        .redirectErrorStream(true).redirectOutput(log.toFile()));
        await().until(() -> !process.isAlive() || Files.readString(log).contains("ready for connections"));
        if (!process.isAlive()) {
            throw new IOException("MariaDB did not start on port " + port + ":\n" + Files.readString(log));
        }
    }

    /** Host and port. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    /** The JDBC URL of its database. */
    public String url() {
        return "jdbc:mariadb://" + address() + "/shop?user=test";
    }

    /** Runs a statement. */
    public void execute(String sql) {
        try (Connection connection = DriverManager.getConnection(url());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
