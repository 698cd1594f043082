package dev.highlander.e2e;

import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Debian's Redis or PostgreSQL, with a password, on the node's address in the cluster's network namespace. */
final class StoreServer implements AutoCloseable {
    static final String PASSWORD = "not-in-any-log";
    static final String REDIS_ADDRESS = Cluster.NODE_ADDRESS + ":6379";
    static final String POSTGRES_URL = "postgres://postgres:" + PASSWORD + "@" + Cluster.NODE_ADDRESS
            + ":5432/postgres?sslmode=disable";

    private final Process process;

    private StoreServer(Path directory, int port, String commandLine) throws IOException {
        Path log = Path.of(System.getProperty("e2e.logs"), directory.getFileName() + ".log");
        process = ChildProcesses.start(new ProcessBuilder(commandLine.split(" ")).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(log.toFile()));
        Cluster.await("a server on port " + port).ignoreExceptions().until(() -> {
            try (Socket socket = new Socket(Cluster.NODE_ADDRESS, port)) {
                return socket.isConnected();
            }
        });
    }

    static StoreServer redis(Cluster cluster) throws IOException {
        return new StoreServer(cluster.newDirectory("redis-"), 6379,
                "redis-server --bind " + Cluster.NODE_ADDRESS + " --requirepass " + PASSWORD);
    }

    static StoreServer postgres(Cluster cluster) throws IOException {
        Path directory = cluster.newDirectory("postgres-");
        Path password = Files.writeString(directory.resolve("password"), PASSWORD);
        Path data = directory.resolve("data");
        String programs;
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            programs = "setpriv --reuid postgres --regid postgres --clear-groups "
                    + versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }
        Command.run("", List.of((programs + "/initdb --no-sync --pwfile " + password + " " + data).split(" ")))
                .succeeded();
        Files.writeString(data.resolve("pg_hba.conf"), "host all all all scram-sha-256\n");
        return new StoreServer(directory, 5432,
                programs + "/postgres -D " + data + " -k " + directory + " -h " + Cluster.NODE_ADDRESS);
    }

    /** Stops it without waiting for its clients: both servers take SIGINT that way. */
    @Override
    public void close() {
        Command.run("", List.of("sh", "-c", "kill -INT " + process.pid())).succeeded();
        process.onExit().join();
    }
}
