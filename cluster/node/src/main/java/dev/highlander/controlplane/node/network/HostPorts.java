package dev.highlander.controlplane.node.network;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The host ports of one node: which pod has reserved each, and the listeners that forward them to the pods. Thread-safe. */
public final class HostPorts implements AutoCloseable {
    private static final String ANY = "0.0.0.0";

    private final List<String> nodeAddresses;
    private final TimeSource time;
    /** Guarded by this. */
    private final Map<PodUid, Reservation> reservations = new HashMap<>();

    private record Port(String protocol, String address, int host, int container) {
        boolean conflictsWith(Port other) {
            return host == other.host && protocol.equals(other.protocol)
                    && (address.equals(other.address) || address.equals(ANY) || other.address.equals(ANY));
        }
    }

    private record Listener(Forwarder forwarder, Backends backends) {}

    private record Reservation(String pod, List<Port> ports, Map<Frontend.Listen, Listener> listeners) {}

    /** A port without a {@code hostIP} is opened at these addresses, so that a node on loopback exposes nothing to its network. */
    public HostPorts(List<String> nodeAddresses, TimeSource time) {
        this.nodeAddresses = List.copyOf(nodeAddresses);
        this.time = time;
    }

    /**
     * Reserves all of a pod's host ports, or none. Idempotent.
     *
     * @return which port another pod has, if there is one
     */
    public synchronized Optional<String> reserve(PodUid uid, Pod pod) {
        List<Port> wanted = ports(pod);
        if (wanted.isEmpty() || reservations.containsKey(uid)) {
            return Optional.empty();
        }
        for (Reservation other : reservations.values()) {
            for (Port port : wanted) {
                if (other.ports.stream().anyMatch(port::conflictsWith)) {
                    return Optional.of("host port " + port.host + "/" + port.protocol + " is used by pod " + other.pod);
                }
            }
        }
        reservations.put(uid, new Reservation(pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName(),
                wanted, new HashMap<>()));
        return Optional.empty();
    }

    /**
     * Forwards the ports that a pod has reserved. Idempotent.
     *
     * @param address the pod's address; a node's address if it shares that network, where it listens at its container ports itself
     * @return why ports could not be opened; the next call tries them again
     */
    public synchronized List<String> forward(PodUid uid, String address) {
        Reservation reservation = reservations.get(uid);
        List<String> failures = new ArrayList<>();
        for (Port port : reservation == null ? List.<Port>of() : reservation.ports) {
            if (reservation == null || (port.host == port.container && nodeAddresses.contains(address))) {
                continue;
            }
            if (port.protocol.equals("SCTP")) {
                failures.add("host port " + port.host + "/SCTP is not forwarded: only TCP and UDP are");
                continue;
            }
            for (String at : port.address.equals(ANY) ? nodeAddresses : List.of(port.address)) {
                Frontend.Listen listen = new Frontend.Listen(Frontend.Protocol.valueOf(port.protocol), at, port.host);
                try {
                    listener(reservation, listen).backends.set(List.of(new Frontend.Backend(address, port.container)),
                            Duration.ZERO);
                } catch (IOException e) {
                    failures.add("cannot listen at host port " + listen + ": " + e.getMessage());
                }
            }
        }
        return failures;
    }

    /** Closes and frees a pod's ports. Idempotent. */
    public synchronized void release(PodUid uid) {
        Reservation reservation = reservations.remove(uid);
        if (reservation != null) {
            reservation.listeners.values().forEach(listener -> listener.forwarder.close());
        }
    }

    @Override
    public synchronized void close() {
        List.copyOf(reservations.keySet()).forEach(this::release);
    }

    private Listener listener(Reservation reservation, Frontend.Listen listen) throws IOException {
        Listener listener = reservation.listeners.get(listen);
        if (listener == null) {
            Backends backends = new Backends(time);
            listener = new Listener(Forwarder.open(listen, backends), backends);
            reservation.listeners.put(listen, listener);
        }
        return listener;
    }

    private static List<Port> ports(Pod pod) {
        Stream<Container> sidecars = requireNonNullElse(pod.getSpec().getInitContainers(), List.<Container>of())
                .stream().filter(container -> "Always".equals(container.getRestartPolicy()));
        return Stream.concat(sidecars, pod.getSpec().getContainers().stream())
                .flatMap(container -> requireNonNullElse(container.getPorts(), List.<ContainerPort>of()).stream())
                .filter(port -> requireNonNullElse(port.getHostPort(), 0) > 0)
                .map(port -> new Port(requireNonNullElse(port.getProtocol(), "TCP"),
                        requireNonNullElse(port.getHostIP(), "").isEmpty() ? ANY : port.getHostIP(), port.getHostPort(),
                        port.getContainerPort()))
                .toList();
    }
}
