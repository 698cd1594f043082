package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.controlplane.node.runtime.PodFolders;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which pods have a network of their own, and at which address. A pod's folder is told the address last, so a network is whole if there are
 * both that file and the namespace, which a restart of the machine takes away. Calls for one pod come one after the other.
 */
record OwnNetworks(PodFolders folders) {
    private static final Logger log = LoggerFactory.getLogger(OwnNetworks.class);

    /**
     * Finds out whether pods can have addresses of a range here, by making a network and deleting it.
     *
     * @throws IOException if not, saying why
     */
    static void check(AddressRange range) throws IOException, InterruptedException {
        boolean inUse = false;
        for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
            if (link.inetAddresses().map(InetAddress::getHostAddress).anyMatch(range::contains)) {
                if (!NetworkNamespace.isOurs(link.getName())) {
                    throw new IOException("this machine's link " + link.getName()
                            + " has an address in it; expected a range that is not in use");
                }
                inUse = true;
            }
        }
        // Pods that run are proof enough, and may have all addresses.
        if (!inUse) {
            tryOne(range);
        }
        if (!NetworkNamespace.hasFirewall()
                || !Files.readString(Path.of("/proc/sys/net/ipv4/ip_forward")).startsWith("1")) {
            log.warn(
                    "pods in {} reach each other, services and this machine; to reach other machines they need the program iptables "
                            + "and \"sysctl net.ipv4.ip_forward=1\"",
                    range);
        }
    }

    private static void tryOne(AddressRange range) throws IOException, InterruptedException {
        NetworkNamespace trial = NetworkNamespace.of(new PodUid(UUID.randomUUID().toString()));
        try {
            trial.create(range);
        } catch (IOException e) {
            throw new IOException(
                    "networks for pods need root and the programs ip and nsenter (" + e.getMessage() + ")", e);
        } finally {
            trial.delete();
        }
    }

    /** Gives a pod its network, unless it has it. */
    void open(PodUid pod, AddressRange range) throws IOException, InterruptedException {
        if (of(pod).isEmpty()) {
            release(pod);
            Path draft = Files.writeString(folders.pod(pod).resolve(".address"),
                    NetworkNamespace.of(pod).create(range));
            Files.move(draft, addressFile(pod), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Empty for a pod on the machine's network. */
    Optional<NetworkNamespace> of(PodUid pod) {
        return Optional.of(NetworkNamespace.of(pod))
                .filter(network -> Files.exists(addressFile(pod)) && Files.exists(network.file()));
    }

    /** Empty for a pod on the machine's network. */
    Optional<String> address(PodUid pod) {
        try {
            return of(pod).isEmpty() ? Optional.empty() : Optional.of(Files.readString(addressFile(pod)));
        } catch (NoSuchFileException _) {
            return Optional.empty(); // released just now
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What to put before a command of a pod. */
    List<String> entrance(PodUid pod) {
        return of(pod).map(NetworkNamespace::entrance).orElse(List.of());
    }

    /** Gives back what a pod has, whole or not. Idempotent. */
    void release(PodUid pod) throws IOException, InterruptedException {
        Files.deleteIfExists(addressFile(pod));
        NetworkNamespace.of(pod).delete();
    }

    private Path addressFile(PodUid pod) {
        return folders.pod(pod).resolve("address");
    }
}
