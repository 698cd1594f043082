package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Network;
import dev.highlander.controlplane.node.runtime.PodNetwork;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.StartRefused;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Manages each pod's pause container, which holds its network namespace across container restarts. */
final class PodNetworks {
    private static final String SHAREABLE = "shareable";

    private final DockerClient engine;
    private final String owner;
    /** A cache of pod IPs; an empty string if the pod has none. */
    private final Map<PodUid, String> addresses = new ConcurrentHashMap<>();

    PodNetworks(DockerClient engine, String owner) {
        this.engine = engine;
        this.owner = owner;
    }

    /** Creates and starts the pause container if necessary. */
    void open(PodUid pod, PodNetwork network) throws StartRefused, IOException {
        String name = Labels.networkName(pod);
        InspectContainerResponse holder = inspect(name);
        if (holder == null || !Boolean.TRUE.equals(holder.getState().getRunning())) {
            if (holder == null) {
                create(pod, name, network);
            }
            try {
                engine.startContainerCmd(name).exec();
            } catch (NotModifiedException _) {
                // Started concurrently.
            }
            holder = inspect(name);
        }
        remember(pod, holder);
    }

    private void create(PodUid pod, String name, PodNetwork network) throws StartRefused, IOException {
        HostConfig host = HostConfig.newHostConfig().withNetworkMode(network.ofMachine() ? "host" : "bridge")
                .withIpcMode(network.hostIpc() ? "host" : SHAREABLE).withSysctls(network.sysctls());
        var command = engine.createContainerCmd(PauseImage.ensure(engine)).withName(name).withEntrypoint("/pause")
                .withLabels(Labels.ofNetwork(owner, pod)).withHostConfig(host);
        if (!network.ofMachine()) {
            command.withHostName(network.hostName());
            host.withExtraHosts(network.hosts().toArray(String[]::new)).withDns(network.nameServers())
                    .withDnsSearch(network.searches());
        }
        try {
            command.exec();
        } catch (ConflictException _) {
            // Created concurrently.
        }
    }

    /** The pod's own address; empty when it has none. */
    Optional<String> address(PodUid pod) {
        String known = addresses.get(pod);
        if (known == null) {
            InspectContainerResponse holder = inspect(Labels.networkName(pod));
            if (holder == null) {
                return Optional.empty();
            }
            known = remember(pod, holder);
        }
        return known.isEmpty() ? Optional.empty() : Optional.of(known);
    }

    /** The IPC mode of the pod's containers. A pod that an earlier release started has no namespace to share. */
    String ipcMode(PodUid pod) {
        InspectContainerResponse holder = inspect(Labels.networkName(pod));
        String mode = holder == null ? null : holder.getHostConfig().getIpcMode();
        if (SHAREABLE.equals(mode)) {
            return "container:" + Labels.networkName(pod);
        }
        return "host".equals(mode) ? "host" : "private";
    }

    /** This machine's address on the engine's bridge; empty if the bridge is in another network namespace or a virtual machine. */
    Optional<String> gateway() throws IOException {
        for (Network network : engine.listNetworksCmd().withNameFilter("bridge").exec()) {
            String link = network.getOptions() == null
                    ? null
                    : network.getOptions().get("com.docker.network.bridge.name");
            NetworkInterface bridge = link == null || !"bridge".equals(network.getName())
                    ? null
                    : NetworkInterface.getByName(link);
            if (bridge != null) {
                return bridge.inetAddresses().filter(Inet4Address.class::isInstance).map(InetAddress::getHostAddress)
                        .findFirst();
            }
        }
        return Optional.empty();
    }

    /** Returns the pause container's PID; empty if it is not running. */
    Optional<Long> holder(PodUid pod) {
        return Optional.ofNullable(inspect(Labels.networkName(pod))).map(holder -> holder.getState().getPidLong())
                .filter(pid -> pid > 0);
    }

    void forget(PodUid pod) {
        addresses.remove(pod);
    }

    private String remember(PodUid pod, @Nullable InspectContainerResponse holder) {
        String address = "";
        if (holder != null && holder.getNetworkSettings() != null) {
            address = holder.getNetworkSettings().getNetworks().values().stream().map(ContainerNetwork::getIpAddress)
                    .filter(given -> given != null && !given.isEmpty()).findFirst().orElse("");
        }
        addresses.put(pod, address);
        return address;
    }

    private @Nullable InspectContainerResponse inspect(String name) {
        try {
            return engine.inspectContainerCmd(name).exec();
        } catch (NotFoundException _) {
            return null;
        }
    }
}
