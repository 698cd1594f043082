package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.controlplane.node.runtime.PodFolders;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.io.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks pods' network namespaces and addresses. The address file is written last, so a network is complete if both
 * that file and the namespace exist; a reboot removes the namespace. Calls for one pod must not be concurrent.
 */
record PodNetworkNamespaces(PodFolders folders) {
    private static final Logger log = LoggerFactory.getLogger(PodNetworkNamespaces.class);

    /**
     * Checks that pods can use a range, by creating and deleting a namespace.
     *
     * @throws IOException with the reason if they cannot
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
        // Running pods prove that it works, and may have taken all addresses.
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

    /** Creates the pod's network if it is missing. */
    void open(PodUid pod, AddressRange range) throws IOException, InterruptedException {
        if (of(pod).isEmpty()) {
            release(pod);
            AtomicFile.write(addressFile(pod), NetworkNamespace.of(pod).create(range));
        }
    }

    /** Empty for a pod on the host network. */
    Optional<NetworkNamespace> of(PodUid pod) {
        return Optional.of(NetworkNamespace.of(pod))
                .filter(network -> Files.exists(addressFile(pod)) && Files.exists(network.file()));
    }

    /** Empty for a pod on the host network. */
    Optional<String> address(PodUid pod) {
        try {
            return of(pod).isEmpty() ? Optional.empty() : Optional.of(Files.readString(addressFile(pod)));
        } catch (NoSuchFileException _) {
            return Optional.empty(); // released just now
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The prefix that runs a command in the pod's network. */
    List<String> nsenterPrefix(PodUid pod) {
        return of(pod).map(NetworkNamespace::nsenterPrefix).orElse(List.of());
    }

    /** Deletes the pod's network, even if it is incomplete. Idempotent. */
    void release(PodUid pod) throws IOException, InterruptedException {
        Files.deleteIfExists(addressFile(pod));
        NetworkNamespace.of(pod).delete();
    }

    private Path addressFile(PodUid pod) {
        return folders.pod(pod).resolve("address");
    }
}
