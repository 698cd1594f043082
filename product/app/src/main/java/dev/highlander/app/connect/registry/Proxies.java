package dev.highlander.app.connect.registry;

import dev.highlander.tls.Loopback;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The proxies that {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY} choose, or the same in lower case. Loopback is never proxied. */
public final class Proxies {
    public static final Proxies NONE = new Proxies(Map.of());

    private final Map<String, String> environment;

    /** A value that is invalid fails only the requests that it would apply to. */
    public Proxies(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /** Whether a variable names a proxy for this scheme. */
    boolean covers(String scheme) {
        return !variable(scheme + "_proxy").isEmpty();
    }

    /** The proxy for a request, with a port. Its user information is a secret. */
    public Optional<URI> select(String scheme, String host, int port) throws IOException {
        String name = host.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
        Optional<InetAddress> address = address(name);
        if (!covers(scheme) || Loopback.isHost(name)
                || Stream.of(variable("no_proxy").toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
                        .anyMatch(entry -> excludes(entry, name, address, port))) {
            return Optional.empty();
        }
        return Optional.of(parse(variable(scheme + "_proxy")).orElseThrow(() -> new IOException(
                scheme.toUpperCase(Locale.ROOT) + "_PROXY is not a URL such as http://proxy.example:3128")));
    }

    private String variable(String name) {
        return Stream.of(name.toUpperCase(Locale.ROOT), name).map(each -> environment.getOrDefault(each, "").strip())
                .filter(value -> !value.isEmpty()).findFirst().orElse("");
    }

    private static Optional<URI> parse(String value) {
        try {
            URI proxy = new URI(value.contains("://") ? value : "http://" + value);
            if (proxy.getHost() == null || !String.valueOf(proxy.getScheme()).matches("https?")) {
                return Optional.empty();
            }
            return Optional.of(proxy.getPort() >= 0
                    ? proxy
                    : new URI(proxy.getScheme() + "://" + proxy.getRawAuthority().replaceFirst(":$", "") + ":"
                            + defaultPort(proxy.getScheme())));
        } catch (URISyntaxException _) {
            return Optional.empty(); // its message would quote a password
        }
    }

    static int defaultPort(String scheme) {
        return scheme.equals("https") ? 443 : 80;
    }

    /** An entry is {@code *}, a CIDR block, or an address or domain with an optional port. With a leading dot it covers only subdomains. */
    private static boolean excludes(String entry, String host, Optional<InetAddress> address, int port) {
        if (entry.equals("*")) {
            return true;
        }
        if (entry.matches("[^/]+/[0-9]{1,3}")) {
            String[] block = entry.split("/", 2);
            return address
                    .flatMap(
                            own -> address(block[0]).filter(base -> sharePrefix(own, base, Integer.parseInt(block[1]))))
                    .isPresent();
        }
        String name = address(entry).isPresent() ? entry : entry.replaceFirst(":" + port + "$", "");
        if (address.isPresent()) {
            return address.equals(address(name));
        }
        String domain = name.replaceFirst("^\\*\\.", ".");
        return domain.startsWith(".") ? host.endsWith(domain) : host.equals(domain) || host.endsWith("." + domain);
    }

    private static boolean sharePrefix(InetAddress one, InetAddress other, int bits) {
        int rest = one.getAddress().length * Byte.SIZE - bits;
        return one.getAddress().length == other.getAddress().length && rest >= 0
                && new BigInteger(1, one.getAddress()).xor(new BigInteger(1, other.getAddress())).bitLength() <= rest;
    }

    /** Empty for a name, which is not resolved. */
    private static Optional<InetAddress> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
