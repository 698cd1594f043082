package dev.highlander.app.controller.config;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket between {@code highlander reload} and a controller of {@code up}. Each connection has one request and one response, in JSON.
 * Only root and the account of {@code up} can enter its folder; the console's tokens give no access.
 */
public final class ReloadSocket implements AutoCloseable {
    /** In the data directory; it has a socket for each controller. */
    public static final String FOLDER = "reload";

    private static final Logger LOG = LoggerFactory.getLogger(ReloadSocket.class);
    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    private static final int MAX_ADDRESS_BYTES = 100;

    private final Path path;
    private final ServerSocketChannel server;
    private final Handler handler;

    /** Each of the {@code files} is an absolute path or a bare name; none means all. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Request(List<String> files, boolean force, long timeoutMillis, boolean awaitsPrograms) {}

    /** The command's exit code, and its lines for standard output and standard error. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Response(int exitCode, List<String> out, List<String> err) {
        public static Response failure(int exitCode, String message) {
            return new Response(exitCode, List.of(), List.of("highlander: " + message));
        }
    }

    /** Carries out a request. Calls may be concurrent. */
    public interface Handler {
        Response handle(Request request) throws InterruptedException;
    }

    private interface AddressUse {
        void accept(UnixDomainSocketAddress address) throws IOException;
    }

    private ReloadSocket(Path path, ServerSocketChannel server, Handler handler) {
        this.path = path;
        this.server = server;
        this.handler = handler;
    }

    /** Serves requests until it is closed. It replaces the socket of a process that has crashed. */
    public static ReloadSocket listen(Path path, Handler handler) throws IOException {
        Path folder = Files.createDirectories(path.toAbsolutePath().getParent());
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
        Files.deleteIfExists(path);
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            withAddress(path, server::bind);
        } catch (IOException e) {
            server.close();
            throw e;
        }
        ReloadSocket socket = new ReloadSocket(path, server, handler);
        Thread.ofVirtual().name("reload-socket").start(socket::acceptAll);
        return socket;
    }

    /** Sends a request, and waits for the response or an interrupt. Returns empty if the socket's process has ended. */
    public static Optional<Response> send(Path path, Request request) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            withAddress(path, channel::connect);
            write(channel, request);
            return Optional.of(read(channel, Response.class));
        } catch (ConnectException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        Files.deleteIfExists(path);
    }

    private void acceptAll() {
        while (server.isOpen()) {
            try {
                SocketChannel channel = server.accept();
                Thread.ofVirtual().name("reload").start(() -> serve(channel));
            } catch (IOException e) {
                if (server.isOpen()) {
                    LOG.warn("cannot accept a reload request error=\"{}\"", e.toString());
                    LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
                }
            }
        }
    }

    private void serve(SocketChannel channel) {
        try (channel) {
            write(channel, handler.handle(read(channel, Request.class)));
        } catch (IOException | RuntimeException e) {
            LOG.warn("a reload request got no response", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void write(SocketChannel channel, Object message) throws IOException {
        Channels.newOutputStream(channel).write(new ObjectMapper().writeValueAsBytes(message));
        channel.shutdownOutput();
    }

    private static <T> T read(SocketChannel channel, Class<T> type) throws IOException {
        byte[] message = Channels.newInputStream(channel).readNBytes(MAX_MESSAGE_BYTES);
        if (message.length == 0) {
            throw new IOException("the connection was closed");
        }
        return new ObjectMapper().readValue(message, type);
    }

    /** A path that is too long for a socket's address is reached through a link in a private temporary folder. */
    private static void withAddress(Path path, AddressUse use) throws IOException {
        if (path.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_ADDRESS_BYTES) {
            use.accept(UnixDomainSocketAddress.of(path));
            return;
        }
        Path temporary = Files.createTempDirectory("");
        Path link = temporary.resolve("to");
        try {
            Files.createSymbolicLink(link, path.toAbsolutePath().getParent());
            use.accept(UnixDomainSocketAddress.of(link.resolve(path.getFileName())));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(temporary);
        }
    }
}
