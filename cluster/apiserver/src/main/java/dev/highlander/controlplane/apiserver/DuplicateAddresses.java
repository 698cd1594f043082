package dev.highlander.controlplane.apiserver;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.internal.allocation.Allocations;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ChangeLoop;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Store;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records a Warning on each Service that shares a cluster IP or node port with another, as servers up to 0.5.0 allowed. */
record DuplicateAddresses(ClusterReader cluster, Registry registry, ObjectVerbs verbs,
        InstantSource clock) implements ChangeLoop.Task {
    private static final Logger LOG = LoggerFactory.getLogger(DuplicateAddresses.class);
    /** Events expire, and are then recorded again. */
    private static final Duration INTERVAL = Duration.ofMinutes(3);
    private static final User SELF = new User("system:apiserver", "", List.of(User.MASTERS, User.AUTHENTICATED),
            Map.of());

    /** Runs until it is closed. */
    ChangeLoop follow(Store store) {
        return ChangeLoop.start("duplicate-addresses", store, Allocations.SERVICES, this);
    }

    @Override
    public Duration run() {
        Map<String, String> holders = new HashMap<>();
        for (Allocations held : Allocations.stored(cluster)) {
            for (String value : held.values()) {
                String other = holders.putIfAbsent(value, held.service());
                if (other != null) {
                    warn(held.service(), value, other);
                    warn(other, value, held.service());
                }
            }
        }
        return INTERVAL;
    }

    private void warn(String service, String value, String other) {
        String namespace = service.substring(0, service.indexOf('/'));
        String name = service.substring(namespace.length() + 1);
        // A deterministic name, so that only one server records the Event.
        String eventName = name + ".duplicate-" + value.replace(':', '-');
        ObjectNode stored = cluster.get(Allocations.SERVICES, namespace, name);
        if (stored == null || cluster.get("events", namespace, eventName) != null) {
            return;
        }
        boolean port = value.chars().allMatch(Character::isDigit);
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode event = Json.object().put("kind", "Event").put("apiVersion", "v1");
        event.putObject("metadata").put("name", eventName);
        event.putObject("involvedObject").put("apiVersion", "v1").put("kind", "Service").put("namespace", namespace)
                .put("name", name).put("uid", stored.at("/metadata/uid").asText());
        event.putObject("source").put("component", "kube-apiserver");
        event.put("type", "Warning").put("reason", port ? "PortAlreadyAllocated" : "ClusterIPAlreadyAllocated")
                .put("message",
                        (port ? "Node port " : "Cluster IP ") + value + " is also assigned to Service " + other
                                + "; recreate one of them")
                .put("count", 1).put("firstTimestamp", now).put("lastTimestamp", now);
        Registry.Snapshot kinds = registry.snapshot();
        try {
            verbs.create(new WriteRequest(kinds, Objects.requireNonNull(kinds.find("", "v1", "events")), namespace, "",
                    "", SELF, WriteOptions.by("kube-apiserver"), new ArrayList<>()), event);
        } catch (StatusException e) {
            if (e.status().code() != 409) {
                LOG.warn("event=duplicate-address value={} services={},{} eventError=\"{}\"", value, service, other,
                        e.getMessage());
            }
        }
    }
}
