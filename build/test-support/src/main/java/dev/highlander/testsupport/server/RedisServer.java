package dev.highlander.testsupport.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.Tier;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import redis.embedded.core.ExecutableProvider;

/** A real {@code redis-server} in a process of its own. */
public final class RedisServer implements AutoCloseable {
    private static @Nullable Path executable;
    private static @Nullable RedisServer shared;

    private final Path folder;
    private final int port;
    private final List<String> command;
    private @Nullable Process process;

    private RedisServer(Path folder, int port, List<String> command) {
        this.folder = folder;
        this.port = port;
        this.command = command;
    }

    /** This JVM's server for tests that neither stop nor reconfigure it. It runs until the JVM exits; do not close it. */
    public static synchronized RedisServer shared() {
        Tier.rejectUnitTest("Redis");
        if (shared == null) {
            try {
                RedisServer server = start(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "redis"));
                Runtime.getRuntime().addShutdownHook(new Thread(server::close, "shared-redis-shutdown"));
                shared = server;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return shared;
    }

    /** Starts a server without persistence. */
    public static RedisServer start(Path folder, String... settings) {
        return startOn(Ports.next(), folder, settings);
    }

    public static RedisServer startOn(int port, Path folder, String... settings) {
        List<String> command = new ArrayList<>(List.of(executable().toString(), "--port", Integer.toString(port),
                "--bind", "127.0.0.1", "--dir", folder.toString(), "--save", ""));
        command.addAll(List.of(settings));
        return new RedisServer(folder, port, command).start();
    }

    /** Starts a server that speaks TLS only, and asks for certificates; its plain port is another free one. */
    public static RedisServer startEncrypted(int tlsPort, Path folder, String... settings) {
        List<String> all = new ArrayList<>(List.of("--tls-port", Integer.toString(tlsPort)));
        all.addAll(List.of(settings));
        return start(folder, all.toArray(String[]::new));
    }

    /** Whether the binary is built with TLS. */
    public static boolean knowsTls(Path folder) {
        try (RedisServer trial = start(folder, "--tls-ciphersuites", "TLS_AES_128_GCM_SHA256")) {
            return trial.raw(raw -> raw.configGet("tls-port")).containsKey("tls-port");
        } catch (IllegalStateException ignored) {
            return false;
        }
    }

    /** Starts a node of a cluster that has yet to meet the others. */
    public static RedisServer startNode(Path folder) {
        int port = Ports.next();
        return startOn(port, folder, "--cluster-enabled", "yes", "--cluster-config-file", "nodes-" + port + ".conf",
                "--cluster-node-timeout", "1500", "--cluster-require-full-coverage", "no");
    }

    /** Starts a sentinel for a primary. */
    public static RedisServer startSentinel(Path folder, int primaryPort, String... lines) {
        int port = Ports.next();
        try {
            Path config = folder.resolve("sentinel-" + port + ".conf");
            Files.writeString(config, """
                    port %s
                    bind 127.0.0.1
                    dir %s
                    sentinel monitor main 127.0.0.1 %s 1
                    sentinel down-after-milliseconds main 500
                    sentinel failover-timeout main 3000
                    """.formatted(port, folder, primaryPort) + String.join("\n", lines) + "\n");
            return new RedisServer(folder, port,
                    List.of(executable().toString(), config.toString(), "--sentinel")).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int port() {
        return port;
    }

    public String uri() {
        return "redis://127.0.0.1:" + port;
    }

    /** Starts it again with the same settings and whatever data its folder holds. */
    public RedisServer start() {
        try {
            process = ChildProcesses.start(new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log-" + port).toFile())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        await().pollInterval(Duration.ofMillis(20)).until(this::answers);
        return this;
    }

    /** Ends it without a word, as {@code kill -9} does. */
    public void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
            try {
                running.waitFor(60, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Lets it stand still, its connections open. */
    public void freeze() {
        signal("STOP");
    }

    /** Lets it go on. */
    public void thaw() {
        signal("CONT");
    }

    /** Does something by a client that is none of ours. */
    public <T> T raw(Function<RedisCommands<String, String>, T> action) {
        return raw(RedisURI.create(uri()), action);
    }

    public static <T> T raw(RedisURI uri, Function<RedisCommands<String, String>, T> action) {
        RedisClient client = RedisClient.create(uri);
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            return action.apply(connection.sync());
        } finally {
            client.shutdown(0, 2, TimeUnit.SECONDS);
        }
    }

    public String log() {
        try {
            return Files.readString(folder.resolve("log-" + port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        kill();
    }

    private void signal(String name) {
        Process running = process;
        if (running == null) {
            throw new IllegalStateException("redis-server is not running");
        }
        try {
            ChildProcesses.start(new ProcessBuilder("kill", "-" + name, Long.toString(running.pid()))).waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean answers() {
        Process running = process;
        if (running == null || !running.isAlive()) {
            throw new IllegalStateException("redis-server has ended: " + log());
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 500);
            socket.setSoTimeout(500);
            OutputStream out = socket.getOutputStream();
            out.write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
            out.flush();
            String line = new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)).readLine();
            return line != null
                    && (line.startsWith("+PONG") || line.startsWith("-NOAUTH") || line.startsWith("-LOADING"));
        } catch (IOException ignored) {
            return false;
        }
    }

    /**
     * The binary that {@code -Dredis.executable} names; else the one out of the jar, or that of the system if the jar has none that
     * runs here.
     */
    public static synchronized Path executable() {
        Tier.rejectUnitTest("Redis");
        Path known = executable;
        if (known != null) {
            return known;
        }
        for (String candidate : candidates()) {
            try {
                Process trial = ChildProcesses
                        .start(new ProcessBuilder(candidate, "--version").redirectErrorStream(true)
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
                if (trial.waitFor(60, TimeUnit.SECONDS) && trial.exitValue() == 0) {
                    executable = Path.of(candidate);
                    return executable;
                }
            } catch (IOException ignored) {
                // Not this one.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return abort("no redis-server runs here: neither the embedded one nor one on the path");
    }

    private static List<String> candidates() {
        List<String> candidates = new ArrayList<>();
        String named = System.getProperty("redis.executable");
        if (named != null) {
            return List.of(named);
        }
        try {
            candidates.add(ExecutableProvider.newJarResourceProvider().get().getPath());
        } catch (IOException | RuntimeException ignored) {
            // The jar has none for this system.
        }
        candidates.add("redis-server");
        return Collections.unmodifiableList(candidates);
    }
}
