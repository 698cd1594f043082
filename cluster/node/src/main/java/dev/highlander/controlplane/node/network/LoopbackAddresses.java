package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes cluster IPs local to this machine, with one loopback route each, using iproute2's {@code ip}.
 *
 * <p>The routes carry our own protocol number, so the next start can find those left by a killed process and remove the
 * ones without a listener. No other system setting is changed. Thread-safe.
 */
final class LoopbackAddresses implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LoopbackAddresses.class);
    /**
     * Our routing protocol number: from the userspace range ({@code rtnetlink(7)}), and unused by known routing
     * daemons.
     */
    private static final String OURS = "72";
    /** Where {@code ip} may be. */
    static final List<Path> PLACES = List.of(Path.of("/usr/sbin/ip"), Path.of("/sbin/ip"),
            Path.of("/usr/bin/ip"), Path.of("/bin/ip"));
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LISTENING = "0A";
    private static final String MAPPED = "0000000000000000FFFF0000";

    private final String ip;
    private final ServiceRange range;
    private final Set<String> added = ConcurrentHashMap.newKeySet();

    private LoopbackAddresses(String ip, ServiceRange range) {
        this.ip = ip;
        this.range = range;
    }

    /** Addresses cannot be added on this machine. The message says what is missing. */
    static final class NotAllowedException extends Exception {
        private static final long serialVersionUID = 1L;

        NotAllowedException(String message) {
            super(message);
        }
    }

    /**
     * Checks that addresses can be added, by adding one, and removes those left by a killed process.
     *
     * @param places the paths to search for {@code ip}
     * @param range this cluster's addresses; others are left alone
     * @throws NotAllowedException if addresses cannot be added
     */
    static LoopbackAddresses open(List<Path> places, ServiceRange range)
            throws NotAllowedException, InterruptedException {
        Path program = places.stream().filter(Files::isExecutable).findFirst()
                .orElseThrow(() -> new NotAllowedException(
                        "the program ip (of iproute2), which adds addresses to loopback, is missing"));
        LoopbackAddresses addresses = new LoopbackAddresses(program.toString(), range);
        try {
            addresses.add(range.nameServer());
            addresses.clear();
        } catch (InterruptedException e) {
            addresses.close(); // the caller never gets the instance
            throw e;
        }
        return addresses;
    }

    /**
     * Adds a local route for an address. Idempotent.
     *
     * @throws NotAllowedException if that fails
     */
    void add(String address) throws NotAllowedException, InterruptedException {
        if (!address.startsWith("127.")) {
            added.add(address); // first, as the route is made even if we are interrupted
            String refusal = run("route", "replace", "local", address, "dev", "lo", "proto", OURS).strip();
            if (!refusal.isEmpty()) {
                added.remove(address);
                throw new NotAllowedException(refusal.contains("not permitted")
                        ? "adding addresses to loopback needs root with the capability NET_ADMIN"
                        : "the address " + address + " cannot be added to loopback: " + refusal);
            }
        }
    }

    /** Removes an address, unless another process, such as another cluster, listens on it. */
    void remove(String address) throws InterruptedException {
        if (added.contains(address) && !listening().contains(address)) {
            added.remove(address);
            run("route", "del", "local", address, "dev", "lo", "proto", OURS);
        }
    }

    /** Removes all addresses that were added. */
    @Override
    public void close() {
        try {
            for (String address : Set.copyOf(added)) {
                remove(address);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void clear() throws InterruptedException {
        Set<String> used = new HashSet<>(added);
        used.addAll(listening());
        // local 10.96.0.1 dev lo scope host
        for (String line : run("-o", "-4", "route", "show", "table", "local", "proto", OURS).split("\n", -1)) {
            List<String> words = List.of(line.strip().split(" ", -1));
            if (words.size() > 1 && words.getFirst().equals("local") && range.contains(words.get(1))
                    && !used.contains(words.get(1))) {
                log.info("removing the stale loopback address {} of an earlier process", words.get(1));
                run("route", "del", "local", words.get(1), "dev", "lo", "proto", OURS);
            }
        }
    }

    /** The addresses at which any process of this machine listens. */
    private static Set<String> listening() {
        Set<String> addresses = new HashSet<>();
        for (String table : List.of("tcp", "tcp6", "udp", "udp6")) {
            try {
                for (String line : Files.readAllLines(Path.of("/proc/net", table), StandardCharsets.US_ASCII)) {
                    // 0: 0100007F:1F90 00000000:0000 0A …
                    List<String> words = List.of(line.strip().split(" +", -1));
                    if (words.size() > 3 && (table.startsWith("udp") || words.get(3).equals(LISTENING))) {
                        addresses.add(address(words.get(1)));
                    }
                }
            } catch (IOException | IllegalArgumentException e) {
                log.debug("/proc/net/{} cannot be read", table, e);
            }
        }
        return addresses;
    }

    /**
     * Parses a little-endian address from {@code /proc/net}: {@code 0100007F:1F90} is 127.0.0.1. Also accepts
     * IPv4-mapped IPv6 addresses, which Java's sockets use.
     */
    static String address(String text) {
        int colon = text.indexOf(':');
        boolean mapped = colon == MAPPED.length() + 8 && text.startsWith(MAPPED);
        if (colon != 8 && !mapped) {
            return "";
        }
        byte[] bytes = HexFormat.of().parseHex(text, colon - 8, colon);
        return (bytes[3] & 255) + "." + (bytes[2] & 255) + "." + (bytes[1] & 255) + "." + (bytes[0] & 255);
    }

    /** Runs {@code ip} and returns its combined output. */
    private String run(String... arguments) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(ip);
        builder.command().addAll(List.of(arguments));
        builder.redirectErrorStream(true);
        // The caller recognises errors by their English text.
        builder.environment().put("LC_ALL", "C");
        return ProgramResult.of(builder, TIMEOUT).output();
    }
}
