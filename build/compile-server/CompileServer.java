import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.spi.ToolProvider;

/**
 * Runs all compilations of one Maven build in one JVM, which takes half the CPU time of a new javac for each.
 *
 * <p>Usage: {@code CompileServer ADDRESS_FILE MAVEN_PID}. It writes its PID, port and token to the file, and exits
 * with Maven. A request has the token and javac's arguments, one on each line, and then an empty line. The response has
 * javac's exit code on its first line, and then javac's output.
 */
final class CompileServer {
    private static final String TOKEN = UUID.randomUUID().toString();

    private CompileServer() {}

    public static void main(String[] arguments) throws IOException {
        Path address = Path.of(arguments[0]);
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            // Only its owner can read a temporary file, so other users of the machine cannot send requests.
            Path written = Files.createTempFile(address.getParent(), "compile-server", "");
            Files.writeString(written, ProcessHandle.current().pid() + " " + server.getLocalPort() + " " + TOKEN + "\n");
            Files.move(written, address, StandardCopyOption.ATOMIC_MOVE);
            var _ = ProcessHandle.of(Long.parseLong(arguments[1])).orElseThrow().onExit().thenRun(() -> System.exit(0));
            while (true) {
                Socket client = server.accept();
                Thread.ofPlatform().name("javac").start(() -> compile(client));
            }
        }
    }

    private static void compile(Socket client) {
        try (client) {
            BufferedReader request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            if (!TOKEN.equals(request.readLine())) {
                return;
            }
            String[] arguments = request.lines().takeWhile(line -> !line.isEmpty())
                    .filter(line -> !line.startsWith("-J")).toArray(String[]::new);
            StringWriter output = new StringWriter();
            PrintWriter printer = new PrintWriter(output);
            int code = ToolProvider.findFirst("javac").orElseThrow().run(printer, printer, arguments);
            client.getOutputStream().write((code + "\n" + output).getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
