package dev.highlander.workloads.pipeline.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Polls the ConfigMaps of workloads that restart when one changes: those with {@code restartOnChange}, and processes with {@link ReloaderAnnotations}.
 * Reads no Secret. One for each term; thread-safe for different workloads.
 */
public final class ConfigMapDigests {
    private static final Duration POLL = Duration.ofSeconds(10);
    /** For Reloader's annotations, which may predate the permission to read ConfigMaps. */
    private static final Duration DENIED_POLL = Duration.ofMinutes(5);
    private static final JsonMapper JSON = new JsonMapper();

    private final LeaderApi leader;
    private final TimeSource time;
    private final Map<WorkloadKey, Polled> polled;
    private final Map<WorkloadKey, Set<String>> warned;

    /** The digest is empty while a required ConfigMap is missing or unreadable, which restarts nothing. */
    public record Result(Optional<String> digest, Optional<Fault> fault, Optional<Duration> pollAfter) {
        private static final Result NONE = new Result(Optional.empty(), Optional.empty(), Optional.empty());
    }

    private record Polled(Map<String, Boolean> names, Result result, long at) {}

    public ConfigMapDigests(LeaderApi leader, TimeSource time) {
        this.time = time;
        this.leader = leader;
        this.polled = leader.memory().newMap();
        this.warned = leader.memory().newMap();
    }

    public Result read(Snapshot snapshot) {
        Rendering rendering = snapshot.rendering().orElse(null);
        if (rendering == null) {
            return Result.NONE;
        }
        ReloaderAnnotations reloader = ReloaderAnnotations.of(snapshot, () -> usesSecrets(pod(rendering)));
        warnOnce(snapshot, reloader.warnings());
        boolean explicit = snapshot.key().kind() != WorkloadKind.CRON_JOB
                && rendering.spec().template().restartOnChange().orElse(false);
        Map<String, Boolean> names = new TreeMap<>();
        if (explicit || reloader.auto()) {
            names.putAll(usedBy(pod(rendering)));
        }
        reloader.names().forEach(name -> names.putIfAbsent(name, false));
        if (names.isEmpty()) {
            return Result.NONE;
        }
        Polled last = polled.get(snapshot.key());
        Duration left = last == null ? Duration.ZERO : last.result.pollAfter.orElseThrow().minus(time.since(last.at));
        // A pod that is about to be created must not get an outdated digest, or it would be restarted again.
        if (last != null && last.names.equals(names) && left.isPositive()
                && (snapshot.main().isPresent() || last.result.digest.isEmpty())) {
            return new Result(last.result.digest, last.result.fault, Optional.of(left));
        }
        Result result = poll(snapshot, names, explicit);
        polled.put(snapshot.key(), new Polled(names, result, time.nanos()));
        return result;
    }

    private Result poll(Snapshot snapshot, Map<String, Boolean> names, boolean explicit) {
        Map<String, Object> contents = new TreeMap<>();
        for (Map.Entry<String, Boolean> name : names.entrySet()) {
            try {
                Optional<ConfigMap> map = leader.reader().get(ConfigMap.class, snapshot.key().namespace(),
                        name.getKey());
                if (map.isEmpty() && name.getValue()) {
                    return new Result(Optional.empty(), Optional.empty(), Optional.of(POLL));
                }
                if (!explicit
                        && map.filter(it -> new MarkedObject(it).annotation(ReloaderAnnotations.IGNORE).equals("true"))
                                .isPresent()) {
                    warnOnce(snapshot, List.of(ReloaderAnnotations.IGNORE + " of ConfigMap " + name.getKey()
                            + " is not supported, so its changes restart the process; list the other ConfigMaps by name"));
                }
                map.ifPresent(it -> contents.put(name.getKey(),
                        List.of(new TreeMap<>(it.getData()), new TreeMap<>(it.getBinaryData()))));
            } catch (KubernetesClientException e) {
                boolean denied = e.getCode() == 403;
                Fault fault = Reason.ConfigMapUnreadable.fault("ConfigMap " + name.getKey()
                        + " cannot be read, so its changes restart nothing: "
                        + ApiErrors.message(e)
                        + (denied ? "; let the controller get configmaps, with the chart's rbac.readConfigMaps" : ""));
                if (!explicit || !denied) {
                    leader.events().warning(snapshot.subject(), Cause.named(fault.reason()), fault.message());
                }
                return new Result(Optional.empty(), Optional.of(fault).filter(_ -> explicit && denied),
                        Optional.of(denied && !explicit ? DENIED_POLL : POLL));
            }
        }
        String digest = UUID.nameUUIDFromBytes(JSON.valueToTree(contents).toString().getBytes(StandardCharsets.UTF_8))
                .toString();
        return new Result(Optional.of(digest), Optional.empty(), Optional.of(POLL));
    }

    /** Once in a term for each text. */
    private void warnOnce(Snapshot snapshot, List<String> warnings) {
        for (String warning : warnings) {
            Set<String> known = warned.computeIfAbsent(snapshot.key(), _ -> new HashSet<>());
            // An entry of the config file has nothing to put an event on before its pod exists.
            if ((snapshot.owner().isPresent() || snapshot.main().isPresent()) && known.add(warning)) {
                leader.events().warning(snapshot.subject(), Reason.AnnotationIgnored, warning);
            }
        }
    }

    private static JsonNode pod(Rendering rendering) {
        return JSON.valueToTree(PodTemplates.of(rendering.plain().getFirst().object()).orElseThrow().getSpec());
    }

    private static boolean usesSecrets(JsonNode pod) {
        return Stream.of("secret", "secretRef", "secretKeyRef").anyMatch(field -> pod.findValue(field) != null);
    }

    /** The ConfigMaps in a pod's volumes and environment, each with whether the pod requires it. */
    private static Map<String, Boolean> usedBy(JsonNode pod) {
        Map<String, Boolean> names = new TreeMap<>();
        Stream.of("configMap", "configMapRef", "configMapKeyRef").flatMap(field -> pod.findValues(field).stream())
                .filter(reference -> reference.has("name"))
                .forEach(reference -> names.merge(reference.path("name").asText(),
                        !reference.path("optional").asBoolean(), Boolean::logicalOr));
        return names;
    }
}
