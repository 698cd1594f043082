package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.internal.pod.GateCommand;
import dev.highlander.guard.internal.pod.StandbyObject;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A guarded pod as the API server shows it.
 *
 * @param fields by their JSON pointers
 */
record PodView(Map<String, String> fields) {
    /** Unlike {@code Ready}, it does not change when the node is not heard of for a moment. */
    private static final String READY = "ContainersReady";

    String name() {
        return field("/metadata/name");
    }

    String ip() {
        return field("/status/podIP");
    }

    Instant created() {
        return time("/metadata/creationTimestamp");
    }

    boolean isDeleted() {
        return fields.containsKey("/metadata/deletionTimestamp");
    }

    /** Whether it is terminating because of a taint on its node, and nobody has forced its deletion. */
    boolean isEvictedByTaint() {
        return isDeleted() && !field("/metadata/deletionGracePeriodSeconds").equals("0")
                && condition("DisruptionTarget", "/status").equals("True")
                && condition("DisruptionTarget", "/reason").equals("DeletionByTaintManager");
    }

    /** Whether its kubelet will start no container of it again. */
    boolean hasEnded() {
        return List.of("Succeeded", "Failed").contains(field("/status/phase"));
    }

    /** Whether the node controller has overruled its kubelet's last report, so that no Service sends it traffic. */
    boolean isOnSilentNode() {
        return isReady() && condition("Ready", "/status").equals("False")
                && !condition("Ready", "/reason").equals("ReadinessGatesNotReady");
    }

    boolean isLabelled() {
        return !label(PodLayout.ROLE_LABEL).isEmpty();
    }

    boolean isReady() {
        return condition(READY, "/status").equals("True");
    }

    /** When it last became ready or unready, by its node's clock. */
    Instant readinessChanged() {
        return entry("/status/conditions/", "/type", READY).map(ready -> time(ready + "/lastTransitionTime"))
                .orElse(Instant.EPOCH);
    }

    int mainRestarts() {
        return mainStatus().map(status -> field(status + "/restartCount")).filter(count -> count.matches("[0-9]{1,9}"))
                .map(Integer::parseInt).orElse(0);
    }

    /** When its main container last started, by its node's clock. */
    Instant mainStarted() {
        return mainStatus().map(status -> time(status + "/state/running/startedAt")).orElse(Instant.EPOCH);
    }

    /** Whether the program's startup probe runs in the place of a readiness probe, as the kind {@code started} of {@code probe.c}. */
    boolean hasStartupProbeAsReadiness() {
        return main().filter(main -> field(main + "/readinessProbe/exec/command/3").equals("started")).isPresent();
    }

    /** Whether a Service sends it traffic. */
    boolean isServing() {
        return isReady() && (isLabelled() || !has(Variable.GUARD_LABELS_HOLDER));
    }

    /** Whether it is a pod of an injected workload's standby object. */
    boolean isInStandbyObject() {
        return !label(StandbyObject.LABEL).isEmpty();
    }

    /** Its Deployment or StatefulSet, such as {@code deployments/NAME}. */
    Optional<String> owner() {
        String hash = "-" + label("pod-template-hash");
        return entry("/metadata/ownerReferences/", "/kind", "ReplicaSet").map(set -> field(set + "/name"))
                .filter(set -> set.endsWith(hash))
                .map(set -> "deployments/" + set.substring(0, set.length() - hash.length()))
                .or(() -> entry("/metadata/ownerReferences/", "/kind", "StatefulSet")
                        .map(set -> "statefulsets/" + field(set + "/name")));
    }

    /** Empty unless it was injected with standbys. */
    String revision() {
        return annotation(StandbyObject.REVISION);
    }

    String mainName() {
        return main().map(main -> field(main + "/name")).orElse("");
    }

    String mainImage() {
        return main().map(main -> field(main + "/image")).orElse("");
    }

    /** Kubernetes' hashes tell the templates of one object apart, but differ between two objects. */
    boolean hasSameRevision(PodView other) {
        return isInStandbyObject() == other.isInStandbyObject()
                ? templateHash().equals(other.templateHash())
                : revision().equals(other.revision());
    }

    /** When {@code kubectl rollout restart} asked for it, by that client's clock. */
    Instant restartRequested() {
        try {
            return OffsetDateTime.parse(annotation("kubectl.kubernetes.io/restartedAt")).toInstant();
        } catch (DateTimeParseException _) {
            return Instant.EPOCH;
        }
    }

    String annotation(String name) {
        return field("/metadata/annotations/" + name.replace("/", "~1"));
    }

    boolean has(Variable variable) {
        return !variable(variable).isEmpty();
    }

    /** A variable of its agent that holds milliseconds; zero if it is not set. */
    Duration duration(Variable variable) {
        String text = variable(variable);
        return text.matches("[0-9]{1,15}") ? Duration.ofMillis(Long.parseLong(text)) : Duration.ZERO;
    }

    String variable(Variable variable) {
        return entry("/spec/initContainers/", "/name", "highlander-guard")
                .flatMap(agent -> entry(agent + "/env/", "/name", variable.name()))
                .map(entry -> field(entry + "/value")).orElse("");
    }

    /** In a pod that has standbys or is kept in an update, no other container has a gate. */
    private Optional<String> main() {
        return IntStream.iterate(0, i -> i + 1).mapToObj(i -> "/spec/containers/" + i)
                .takeWhile(container -> fields.containsKey(container + "/name"))
                .filter(container -> GateCommand.startsGate(PodLayout.TOOLS,
                        Stream.concat(items(container + "/command/"), items(container + "/args/")).toList()))
                .findFirst();
    }

    private Stream<String> items(String list) {
        return IntStream.iterate(0, i -> fields.containsKey(list + i), i -> i + 1).mapToObj(i -> field(list + i));
    }

    private Optional<String> mainStatus() {
        return entry("/status/containerStatuses/", "/name", mainName());
    }

    private String condition(String type, String key) {
        return entry("/status/conditions/", "/type", type).map(condition -> field(condition + key)).orElse("");
    }

    private String templateHash() {
        return label("pod-template-hash") + label("controller-revision-hash");
    }

    private String label(String name) {
        return field("/metadata/labels/" + name.replace("/", "~1"));
    }

    /** The pointer of the item of a list whose key has a value. */
    private Optional<String> entry(String list, String key, String value) {
        for (int i = 0; fields.containsKey(list + i + key); i++) {
            if (field(list + i + key).equals(value)) {
                return Optional.of(list + i);
            }
        }
        return Optional.empty();
    }

    private Instant time(String pointer) {
        return fields.containsKey(pointer) ? Instant.parse(field(pointer)) : Instant.EPOCH;
    }

    private String field(String pointer) {
        return fields.getOrDefault(pointer, "");
    }
}
