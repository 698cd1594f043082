package dev.highlander.workloads;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.Origin;
import dev.highlander.resources.ResourceReference;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is wanted, from both sources. The config file's entry wins a clash of names: whoever can create a custom resource must not be
 * able to displace what the operator has configured.
 */
final class DesiredStates {
    private final WorkloadView view;
    private volatile Map<WorkloadKey, Workload> configured = Map.of();
    /** From a custom resource to the entries of the config file that take their spec from it. */
    private volatile Map<WorkloadKey, Set<WorkloadKey>> referrers = Map.of();

    /** What was read of each custom resource, as each look asks for it again. */
    private final Map<WorkloadKey, Read> read = new ConcurrentHashMap<>();
    /** Whether nothing may run here, whatever is configured. */
    private volatile boolean evacuated;
    /** Whether what an entry of a config file once made is removed when no entry here wants it. */
    private volatile boolean prune = true;

    /** What a custom resource in that state wants. */
    private record Read(String uid, @Nullable Long generation, @Nullable JsonNode spec, DesiredState desired) {
        boolean isOf(WorkloadResource resource) {
            return uid.equals(resource.getMetadata().getUid())
                    && Objects.equals(generation, resource.getMetadata().getGeneration())
                    && Objects.equals(spec, resource.getSpec());
        }
    }

    DesiredStates(WorkloadView view) {
        this.view = view;
    }

    /** Takes a new set of configured workloads. Returns every key that may be concerned: the old and the new ones. */
    synchronized Set<WorkloadKey> configure(List<Workload> workloads) {
        Map<WorkloadKey, Workload> next = new LinkedHashMap<>();
        Map<WorkloadKey, Set<WorkloadKey>> refer = new HashMap<>();
        for (Workload workload : workloads) {
            next.put(workload.key(), workload);
            workload.reference().ifPresent(
                    reference -> refer.computeIfAbsent(target(workload.key(), reference), _ -> new HashSet<>())
                            .add(workload.key()));
        }
        Set<WorkloadKey> concerned = new TreeSet<>(configured.keySet());
        concerned.addAll(next.keySet());
        configured = Collections.unmodifiableMap(next);
        referrers = Map.copyOf(refer);
        return concerned;
    }

    Set<WorkloadKey> configuredKeys() {
        return configured.keySet();
    }

    void pruneFileWorkloads(boolean allowed) {
        prune = allowed;
    }

    boolean evacuated() {
        return evacuated;
    }

    /** Whether something of a config file is there that this controller must neither run nor remove. */
    private boolean retained(WorkloadKey key) {
        return !prune && !configured.containsKey(key) && view.resource(key).isEmpty()
                && Stream.concat(view.mainOf(key), view.objectsOf(key))
                        .anyMatch(object -> view.saysOurs(object) && new MarkedObject(object).fromFile());
    }

    /** Whether an unwanted workload was removed for good, so that its record goes too. */
    boolean removed(WorkloadKey key) {
        return view.resource(key).map(HasMetadata::isMarkedForDeletion).orElse(prune) && !configured.containsKey(key);
    }

    Set<WorkloadKey> referrers(WorkloadKey resource) {
        return referrers.getOrDefault(resource, Set.of());
    }

    /** Every key under which something is wanted. */
    Set<WorkloadKey> keys() {
        return unsortedKeys().collect(Collectors.toCollection(TreeSet::new));
    }

    /** The same for who cannot wait for all of them; some may come twice. */
    Stream<WorkloadKey> unsortedKeys() {
        Stream<WorkloadKey> wanted = Stream.concat(configured.keySet().stream(),
                view.resources().filter(view::isOurs).map(WorkloadResource::key));
        return prune ? wanted : Stream.concat(wanted, view.present().filter(this::retained));
    }

    /** From now on nothing is wanted here, because workloads run in another cluster; or what is configured again. */
    void evacuate(boolean all) {
        evacuated = all;
    }

    /** Whether an object has a name such as those that are made for a workload: its own, with more before or after it. */
    boolean isNamedAfterOne(ObjectReference about) {
        String namespace = String.valueOf(about.getNamespace());
        String[] words = String.valueOf(about.getName()).split("-", -1);
        // A claim's name begins with its volume's.
        int latest = "PersistentVolumeClaim".equals(about.getKind()) ? words.length : 1;
        for (int from = 0; from < latest; from++) {
            for (int to = words.length; to > from; to--) {
                String name = String.join("-", Arrays.asList(words).subList(from, to));
                if (Stream.of(WorkloadKind.values())
                        .anyMatch(kind -> mentions(new WorkloadKey(kind, namespace, name)))) {
                    return true;
                }
            }
        }
        return view.isOwnRecord(about);
    }

    /** Whether anybody speaks of a key: cheaper than asking what is wanted, and enough to tell what is to go. */
    boolean mentions(WorkloadKey key) {
        return (!evacuated && configured.containsKey(key))
                || resource(key).filter(resource -> resource.getMetadata().getDeletionTimestamp() == null).isPresent();
    }

    /** What is wanted under a key, with what operators have told of it since. */
    DesiredState of(WorkloadKey key) {
        if (evacuated) {
            return new DesiredState.Nothing();
        }
        DesiredState written = written(key);
        return entry(key).isPresent() ? view.interventions().on(key, written) : written;
    }

    /** The entry of the config file that is followed under a key, if one is. */
    Optional<Workload> entry(WorkloadKey key) {
        return Optional.ofNullable(configured.get(key)).filter(entry -> !pointsAtItsOwn(entry));
    }

    /** What is wanted under a key, as it is written. */
    DesiredState written(WorkloadKey key) {
        if (retained(key)) {
            return new DesiredState.Flawed("a config file that this controller does not have", "NotConfigured",
                    "it is left as it is, because this controller has no config file that lists workloads; give it the file, or `workloads: {}` to remove them all");
        }
        Workload entry = configured.get(key);
        if (entry != null && !pointsAtItsOwn(entry)) {
            return entry.reference().map(reference -> resolve(entry, reference))
                    .orElseGet(() -> new DesiredState.Run(entry));
        }
        return resource(key).filter(resource -> resource.getMetadata().getDeletionTimestamp() == null).map(this::read)
                .orElseGet(() -> entry == null
                        ? new DesiredState.Nothing()
                        : missing(entry, target(key, entry.reference().orElseThrow())));
    }

    /** The custom resource under a key, if it is ours; also one that is being deleted. */
    Optional<WorkloadResource> resource(WorkloadKey key) {
        return view.resource(key).filter(view::isOurs);
    }

    /** The place in the config file that wants the same name as the custom resource under a key, if one does. */
    Optional<String> clash(WorkloadKey key) {
        Workload entry = configured.get(key);
        return entry != null && !pointsAtItsOwn(entry) && resource(key).isPresent()
                ? Optional.of(entry.origin().describe())
                : Optional.empty();
    }

    private static boolean pointsAtItsOwn(Workload entry) {
        return entry.reference().map(reference -> target(entry.key(), reference).equals(entry.key())).orElse(false);
    }

    private DesiredState resolve(Workload entry, ResourceReference reference) {
        WorkloadKey target = target(entry.key(), reference);
        Optional<WorkloadResource> resource = view.resource(target).filter(found -> !view.isAnothers(found));
        if (resource.isEmpty()) {
            return missing(entry, target);
        }
        return switch (read(resource.get())) {
            case DesiredState.Run run -> new DesiredState.Run(
                    Workload.of(entry.key(), entry.origin(), run.workload().spec().orElseThrow()));
            case DesiredState.Flawed flawed ->
                new DesiredState.Flawed(entry.origin().describe(), flawed.reason(), flawed.message());
            case DesiredState.Nothing nothing -> nothing;
        };
    }

    /** Fields beside a reference are the fallback while the resource does not exist. */
    private static DesiredState missing(Workload entry, WorkloadKey target) {
        if (entry.spec().isPresent()) {
            return new DesiredState.Run(entry);
        }
        return new DesiredState.Flawed(entry.origin().describe(), "ReferenceMissing",
                "takes its spec from " + target.kind().resourceKind() + " "
                        + target.namespace() + "/" + target.name() + ", which does not exist or is another tenant's");
    }

    private DesiredState read(WorkloadResource resource) {
        Read before = read.get(resource.key());
        if (before != null && before.isOf(resource)) {
            return before.desired;
        }
        DesiredState desired = readAnew(resource);
        String uid = Objects.requireNonNullElse(resource.getMetadata().getUid(), "");
        read.put(resource.key(), new Read(uid, resource.getMetadata().getGeneration(), resource.getSpec(), desired));
        return desired;
    }

    /** There is no such custom resource any more. */
    void forget(WorkloadKey key) {
        read.remove(key);
    }

    private static DesiredState readAnew(WorkloadResource resource) {
        Problems problems = new Problems();
        Optional<Workload> workload = resource.read(problems);
        if (workload.isPresent()) {
            return new DesiredState.Run(workload.get());
        }
        String message = problems.list().stream().map(DesiredStates::tell).collect(Collectors.joining("; "));
        return new DesiredState.Flawed(new Origin.CustomResource(resource.key(), "", 0).describe(), "InvalidSpec",
                message);
    }

    private static String tell(Problem problem) {
        String line = problem.toString();
        return line.substring(problem.at().toString().length() + 2);
    }

    private static WorkloadKey target(WorkloadKey from, ResourceReference reference) {
        WorkloadKind kind = WorkloadKind.ofResourceKind(reference.kind()).orElse(from.kind());
        return new WorkloadKey(kind, reference.namespace().orElse(from.namespace()), reference.name());
    }
}
