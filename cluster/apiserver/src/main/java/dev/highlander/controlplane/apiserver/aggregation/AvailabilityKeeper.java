package dev.highlander.controlplane.apiserver.aggregation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.discovery.RemoteGroups;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.objects.ChangeLoop;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.remote.RemoteFailedException;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Store;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The APIService availability controller. It fetches each aggregated API's discovery document, on every change and
 * periodically, and sets the {@code Available} condition.
 */
public final class AvailabilityKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(AvailabilityKeeper.class);
    private static final String SERVICES = "apiservices.apiregistration.k8s.io";
    /** Poll quickly while a server is unavailable, so that its startup is noticed soon. */
    private static final Duration UNAVAILABLE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration AVAILABLE_INTERVAL = Duration.ofSeconds(30);
    private static final User SELF = new User("system:apiserver", "", List.of(User.MASTERS, User.AUTHENTICATED),
            Map.of());

    private final Registry registry;
    private final RemoteApis apis;
    private final ObjectVerbs verbs;
    private final InstantSource clock;
    // The last discovery document of each APIService, by name. Used by one thread at a time.
    private final Map<String, JsonNode> told = new HashMap<>();
    private volatile RemoteGroups groups = RemoteGroups.NONE;

    public AvailabilityKeeper(Registry registry, RemoteApis apis, ObjectVerbs verbs, InstantSource clock) {
        this.registry = registry;
        this.apis = apis;
        this.verbs = verbs;
        this.clock = clock;
    }

    /** Runs the controller until the result is closed. */
    public AutoCloseable start(Store store) {
        return ChangeLoop.start("api-services", store, SERVICES, this::check);
    }

    /** The aggregated API groups, for discovery. */
    public RemoteGroups groups() {
        return groups;
    }

    /** Checks all APIServices, and returns the delay until the next check. */
    private Duration check() {
        List<RemoteApi> all = new ArrayList<>(apis.all());
        all.sort(Comparator.comparingInt(RemoteApi::groupPriority).reversed().thenComparing(RemoteApi::group)
                .thenComparing(Comparator.comparingInt(RemoteApi::versionPriority).reversed()));
        boolean available = true;
        List<RemoteGroups.Version> versions = new ArrayList<>();
        for (RemoteApi api : all) {
            Condition condition = api.isLocal()
                    ? new Condition(true, "Local", "Local APIServices are always available")
                    : ask(api);
            available &= condition.available;
            updateStatus(api.name(), condition);
            if (!api.isLocal()) {
                versions.add(new RemoteGroups.Version(api.group(), api.version(), told.get(api.name()),
                        condition.available));
            }
        }
        told.keySet().removeIf(name -> all.stream().noneMatch(api -> api.name().equals(name)));
        if (!versions.equals(groups.versions())) {
            groups = new RemoteGroups(groups.revision() + 1, versions);
        }
        return available ? AVAILABLE_INTERVAL : UNAVAILABLE_INTERVAL;
    }

    private record Condition(boolean available, String reason, String message) {}

    private Condition ask(RemoteApi api) {
        try {
            told.put(api.name(), apis.resources(api));
            return new Condition(true, "Passed", "all checks passed");
        } catch (RemoteFailedException e) {
            String why = String.valueOf(e.getMessage());
            String service = "service/" + api.service() + " in \"" + api.namespace() + "\"";
            if (why.endsWith("not found") && why.startsWith("service ")) {
                return new Condition(false, "ServiceNotFound", service + " is not present");
            }
            if (why.startsWith("no service port")) {
                return new Condition(false, "ServicePortError", service + " is not listening on port " + api.port());
            }
            return why.startsWith("no endpoints")
                    ? new Condition(false, "MissingEndpoints",
                            "endpoints for " + service + " have no addresses with port name \"\"")
                    : new Condition(false, "FailedDiscoveryCheck", why);
        }
    }

    private void updateStatus(String name, Condition condition) {
        Registry.Snapshot snapshot = registry.snapshot();
        Kind kind = snapshot.find("apiregistration.k8s.io", "v1", "apiservices");
        if (kind == null) {
            throw new IllegalStateException("the registry has no APIServices");
        }
        try {
            verbs.modify(new WriteRequest(snapshot, kind, "", name, Subresource.STATUS, SELF,
                    WriteOptions.by("kube-apiserver"), new ArrayList<>()), service -> told(service, condition));
        } catch (StatusException e) {
            // The APIService was just deleted, or the store is unavailable. The next check retries.
            LOG.debug("event=api-service-not-told name={} why={}", name, e.getMessage());
        }
    }

    /** Sets the condition. Its {@code lastTransitionTime} changes only with its status. */
    private ObjectNode told(ObjectNode service, Condition condition) {
        ObjectNode status = service.withObject("/status");
        ArrayNode conditions = status.get("conditions") instanceof ArrayNode known
                ? known
                : status.putArray("conditions");
        ObjectNode found = find(conditions);
        ObjectNode told = found == null ? conditions.addObject().put("type", "Available") : found;
        String value = condition.available ? "True" : "False";
        if (!told.path("status").asText().equals(value)) {
            told.put("status", value).put("lastTransitionTime",
                    clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        }
        told.put("reason", condition.reason).put("message", condition.message);
        return service;
    }

    private static @Nullable ObjectNode find(ArrayNode conditions) {
        for (JsonNode condition : conditions) {
            if (condition.path("type").asText().equals("Available")) {
                return (ObjectNode) condition;
            }
        }
        return null;
    }
}
