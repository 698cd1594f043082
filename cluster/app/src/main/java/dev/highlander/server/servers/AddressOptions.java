package dev.highlander.server.servers;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.app.cli.UserError;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make {@code up} reachable for the other servers of a shared store. */
public final class AddressOptions {
    private static final int DEFAULT_PORT = 10_250;

    @Option(names = "--address", paramLabel = "IP", description = "With --store: the IPv4 address at which the other servers reach this one, for logs, Services and as a witness. A network such as 10.0.0.0/24 means this machine's address in it. Console and API server stay on loopback.")
    @Nullable
    String address;

    @Option(names = "--kubelet-port", paramLabel = "PORT", description = "With --address: the port that serves logs and exec to the other servers; 0 picks a free one. Default: 10250.")
    @Nullable
    Integer kubeletPort;

    /**
     * The address with the kubelet port, if one is given.
     *
     * @param serverCertificate names the address that this server had last; it need not exist
     * @throws UserError if it is invalid, or not this machine's
     */
    public Optional<InetSocketAddress> endpoint(Supplier<Path> serverCertificate) {
        if (address == null) {
            if (kubeletPort != null) {
                throw new UserError("--kubelet-port requires --address");
            }
            return Optional.empty();
        }
        int port = requireNonNullElse(kubeletPort, DEFAULT_PORT);
        if (port < 0 || port > 65535) {
            throw new UserError(
                    "--kubelet-port " + port + ": expected a port from 1 to 65535, or 0 for any that is free");
        }
        InetAddress parsed = address.contains("/")
                ? inNetwork(address, localAddresses(), () -> namesIn(serverCertificate.get()))
                : parse(address);
        if (!isLocal(parsed)) {
            throw new UserError(notLocal(parsed));
        }
        return Optional.of(new InetSocketAddress(parsed, port));
    }

    static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            throw new UncheckedIOException("cannot list this machine's addresses", e);
        }
    }

    static String notLocal(InetAddress address) {
        return "--address " + address.getHostAddress()
                + " is not an address of this machine; start with one that `hostname -I` prints";
    }

    /** The only one of the addresses that is in a network, so that all servers can have the same options. Beside a floating address, the previous one. */
    static InetAddress inNetwork(String network, List<InetAddress> addresses, Supplier<Set<String>> previous) {
        String[] parts = network.split("/", 2);
        if (!parts[1].matches("[12]?[0-9]|3[0-2]")) {
            throw new UserError("--address " + network + ": expected a prefix length from 0 to 32, as in 10.0.0.0/24");
        }
        int hostBits = Integer.SIZE - Integer.parseInt(parts[1]);
        BigInteger prefix = prefix(parse(parts[0]), hostBits);
        List<InetAddress> found = addresses.stream().filter(each -> prefix(each, hostBits).equals(prefix)).toList();
        if (found.size() > 1) {
            Set<String> known = previous.get();
            List<InetAddress> kept = found.stream().filter(each -> known.contains(each.getHostAddress())).toList();
            if (kept.size() == 1) {
                return kept.getFirst();
            }
        }
        if (found.size() != 1) {
            throw new UserError("--address " + network + ": this machine has " + found.size()
                    + " addresses in that network; name one that `hostname -I` prints");
        }
        return found.getFirst();
    }

    static Set<String> namesIn(Path certificate) {
        if (!Files.exists(certificate)) {
            return Set.of();
        }
        try {
            Collection<List<?>> names = Pem.certificates(certificate).getFirst().getSubjectAlternativeNames();
            return names == null
                    ? Set.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).collect(Collectors.toSet());
        } catch (PkiException | CertificateParsingException e) {
            throw new UserError("--address: cannot read this server's last address from " + certificate + " ("
                    + e.getMessage() + "); name one that `hostname -I` prints");
        }
    }

    private static BigInteger prefix(InetAddress address, int hostBits) {
        return new BigInteger(1, address.getAddress()).shiftRight(hostBits);
    }

    private static List<InetAddress> localAddresses() {
        try {
            return NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                    .filter(Inet4Address.class::isInstance).distinct().toList();
        } catch (SocketException e) {
            throw new UncheckedIOException("cannot list this machine's addresses", e);
        }
    }

    /** A host name is not accepted, because a machine's own often resolves to loopback. */
    private static InetAddress parse(String text) {
        try {
            return Inet4Address.ofLiteral(text);
        } catch (IllegalArgumentException _) {
            throw new UserError("--address " + text + ": expected an IPv4 address of this machine, such as 10.0.0.1");
        }
    }
}
