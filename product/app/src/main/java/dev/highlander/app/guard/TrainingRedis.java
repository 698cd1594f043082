package dev.highlander.app.guard;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Stands in for Redis on loopback while the start-up cache of {@code lock} is recorded, so that the cache has the client's classes on a machine without
 * Redis. It grants every request, and remembers only the last holder.
 */
final class TrainingRedis implements AutoCloseable {
    /** The lease script's arguments: two for all steps, then six for each. */
    private static final int COMMON_ARGUMENTS = 2;
    private static final int STEP_ARGUMENTS = 6;

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    private volatile String holder = "";

    TrainingRedis() throws IOException {
        Thread.ofPlatform().name("training-redis").daemon().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.ofPlatform().name("training-redis-client").daemon().start(() -> serve(client));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            while (true) {
                List<String> command = new ArrayList<>();
                for (int words = length(in); words > 0; words--) {
                    command.add(new String(in.readNBytes(length(in)), StandardCharsets.UTF_8));
                    in.skipNBytes(2);
                }
                client.getOutputStream().write(reply(command).getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException _) {
            // The client has left.
        }
    }

    private String reply(List<String> command) {
        return switch (command.getFirst()) {
            case "HELLO" ->
                "%5\r\n" + bulk("version") + bulk("7.0.0") + bulk("proto") + ":3\r\n" + bulk("id") + ":1\r\n"
                        + bulk("mode") + bulk("standalone") + bulk("role") + bulk("master");
            case "INFO" -> bulk("redis_version:7.0.0\r\nrole:master\r\n");
            case "GET" -> "_\r\n";
            case "SUBSCRIBE" -> ">3\r\n" + bulk("subscribe") + bulk(command.get(1)) + ":1\r\n";
            case "EVALSHA" -> steps(
                    command.subList(3 + Integer.parseInt(command.get(2)) + COMMON_ARGUMENTS, command.size()));
            default -> "+OK\r\n";
        };
    }

    private String steps(List<String> arguments) {
        StringBuilder reply = new StringBuilder("*" + arguments.size() / STEP_ARGUMENTS + "\r\n");
        for (int i = 0; i < arguments.size(); i += STEP_ARGUMENTS) {
            List<String> fields = switch (arguments.get(i)) {
                case "acquire", "lock" -> {
                    holder = arguments.get(i + 1);
                    yield List.of("G", "3");
                }
                case "renew" -> List.of("R");
                case "release", "unlock" -> List.of("D", "1");
                default -> holder.isEmpty() ? List.of("T", "2", "", "", "0") : List.of("T", "3", holder, "", "1000");
            };
            reply.append(fields.stream().map(TrainingRedis::bulk)
                    .collect(Collectors.joining("", "*" + fields.size() + "\r\n", "")));
        }
        return reply.toString();
    }

    /** Reads a line such as {@code *3} or {@code $5}. */
    private static int length(DataInputStream in) throws IOException {
        int length = 0;
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            length = Character.isDigit(next) ? length * 10 + next - '0' : length;
        }
        return length;
    }

    private static String bulk(String text) {
        return "$" + text.getBytes(StandardCharsets.UTF_8).length + "\r\n" + text + "\r\n";
    }
}
