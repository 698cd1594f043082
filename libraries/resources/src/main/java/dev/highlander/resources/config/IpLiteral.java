package dev.highlander.resources.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses an IP address without a DNS lookup, like {@code InetAddress.ofLiteral}, which Java 21 lacks. */
final class IpLiteral {
    private static final Pattern IPV4 = Pattern.compile("(?=.{1,15}$)[0-9]+(\\.[0-9]+){0,3}");

    private IpLiteral() {}

    /** The address; empty if the text is not an IPv4 or IPv6 literal. */
    static Optional<InetAddress> parse(String text) {
        try {
            if (IPV4.matcher(text).matches()) {
                return ipv4(text.split("\\.", -1));
            }
            // The JDK never resolves a name in brackets.
            return text.contains(":")
                    ? Optional.of(InetAddress.getByName(text.startsWith("[") ? text : "[" + text + "]"))
                    : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** The last part fills all remaining bytes, so {@code 127.1} is {@code 127.0.0.1}. */
    private static Optional<InetAddress> ipv4(String[] parts) throws UnknownHostException {
        long address = 0;
        for (int i = 0; i < parts.length; i++) {
            int bits = i < parts.length - 1 ? 8 : 32 - 8 * i;
            long part = Long.parseLong(parts[i]);
            if (part >> bits != 0) {
                return Optional.empty();
            }
            address = (address << bits) | part;
        }
        return Optional.of(InetAddress.getByAddress(ByteBuffer.allocate(4).putInt((int) address).array()));
    }
}
