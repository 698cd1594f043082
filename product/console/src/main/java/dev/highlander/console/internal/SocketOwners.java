package dev.highlander.console.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;

/** Finds the account behind a loopback connection in Linux's tables of TCP sockets. See proc_net(5). */
public final class SocketOwners {
    /** The sockets of this process's network namespace. */
    public static final SocketOwners OF_THIS_MACHINE = new SocketOwners(Path.of("/proc/self"));

    /** The kernel writes a table page by page, and may skip a row when other sockets close in between. */
    private static final int READS = 3;
    private static final int LOCAL_COLUMN = 1;
    private static final int REMOTE_COLUMN = 2;
    private static final int UID_COLUMN = 7;
    private static final int INODE_COLUMN = 9;

    private final Path process;

    /** @param process this process's directory in {@code /proc} */
    SocketOwners(Path process) {
        this.process = process;
    }

    /** Whether this system has the tables. */
    public boolean isAvailable() {
        return Files.isReadable(process.resolve("net/tcp"));
    }

    /** Whether the client's socket belongs to root or to this process's account. False if its owner is unknown. */
    public boolean isRootOrOwn(InetSocketAddress client, InetSocketAddress server) throws IOException {
        for (int read = 0; read < READS; read++) {
            // Java's own clients reach an IPv4 address through an IPv6 socket.
            for (String table : List.of("net/tcp", "net/tcp6")) {
                OptionalLong uid = owner(process.resolve(table), client, server);
                if (uid.isPresent()) {
                    return uid.getAsLong() == 0
                            || uid.getAsLong() == Integer.toUnsignedLong((int) Files.getAttribute(process, "unix:uid"));
                }
            }
        }
        return false;
    }

    private static OptionalLong owner(Path table, InetSocketAddress client, InetSocketAddress server)
            throws IOException {
        if (!Files.exists(table)) {
            return OptionalLong.empty();
        }
        String port = ":" + HexFormat.of().withUpperCase().toHexDigits((short) client.getPort()) + " ";
        try (BufferedReader rows = Files.newBufferedReader(table)) {
            for (String row = rows.readLine(); row != null; row = rows.readLine()) {
                if (!row.contains(port)) {
                    continue;
                }
                String[] columns = row.strip().split(" +", -1);
                // A socket that its process has closed has no inode, and shows the uid of root.
                if (address(columns[LOCAL_COLUMN]).equals(client) && address(columns[REMOTE_COLUMN]).equals(server)
                        && !columns[INODE_COLUMN].equals("0")) {
                    return OptionalLong.of(Long.parseLong(columns[UID_COLUMN]));
                }
            }
        }
        return OptionalLong.empty();
    }

    /** Parses {@code 0100007F:1F90}. The address is written as 32-bit words in the machine's byte order. */
    private static InetSocketAddress address(String text) throws IOException {
        int colon = text.indexOf(':');
        ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int word = 0; word < colon; word += 8) {
            bytes.putInt(HexFormat.fromHexDigits(text, word, word + 8));
        }
        return new InetSocketAddress(InetAddress.getByAddress(bytes.array()),
                HexFormat.fromHexDigits(text, colon + 1, text.length()));
    }
}
