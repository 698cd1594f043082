package dev.highlander.ownership.raft;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member of a Raft group.
 *
 * @param id its name, which stays the same across restarts, such as a pod's name: 1 to 63 letters, digits, {@code .}
 *     and {@code -}
 * @param host its advertised host name or address
 * @param port 1 to 65535
 */
public record RaftMember(String id, String host, int port) {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]{0,62}");
    private static final Pattern TEXT = Pattern.compile("(?<id>[^=]+)=(?<host>[^=]+):(?<port>[0-9]{1,5})");

    /** Validates every field. */
    public RaftMember {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException(
                    "raft member: id '" + id + "', expected 1 to 63 letters, digits, '.' and '-'");
        }
        if (host.isBlank()) {
            throw new IllegalArgumentException("raft member " + id + ": no host, expected a name or an address");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("raft member " + id + ": port " + port + ", expected 1 to 65535");
        }
    }

    /**
     * Parses {@code id=host:port}. An IPv6 address must be in brackets.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static RaftMember parse(String text) {
        Matcher matcher = TEXT.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException("raft member '" + text + "', expected id=host:port");
        }
        return new RaftMember(matcher.group("id"), matcher.group("host"), Integer.parseInt(matcher.group("port")));
    }

    /** Returns the address as {@code host:port}. */
    public String address() {
        return host + ":" + port;
    }

    /** Returns {@code id=host:port}, the format of {@link #parse}. */
    @Override
    public String toString() {
        return id + "=" + address();
    }
}
