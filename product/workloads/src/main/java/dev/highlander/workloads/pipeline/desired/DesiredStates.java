package dev.highlander.workloads.pipeline.desired;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Origin;
import dev.highlander.resources.ResourceReference;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.internal.UnplacedPrograms;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.Authors;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.FirstSchedule;
import dev.highlander.workloads.base.runs.TimeRange;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.cache.ReferencedResources;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the config file and the custom resources. On a name clash the file wins, so that a custom resource cannot displace what the operator
 * configured. Thread-safe.
 */
public final class DesiredStates {
    private final InformerCache cache;
    private final ReferencedResources references;
    private final Overrides overrides;
    private final Suspensions suspensions;
    private final InstantSource clock;
    private final Map<WorkloadKey, Instant> configuredAt = new ConcurrentHashMap<>();
    private volatile Map<WorkloadKey, Workload> configured = Map.of();
    private volatile Map<WorkloadKey, CopySet> copySets = Map.of();
    /** From a custom resource to the entries of the config file that take their spec from it. */
    private volatile Map<WorkloadKey, Set<WorkloadKey>> referrers = Map.of();

    private final Map<WorkloadKey, Parsed> parsed;
    /** The times that {@link #firstSchedule} has given up. */
    private final Map<WorkloadKey, TimeRange> possiblyMissed;
    /** Until when another controller may have led, with another config file. */
    private volatile Instant othersLedUntil = Instant.MIN;
    private volatile Map<WorkloadKey, Instant> savedAt = Map.of();
    private volatile ZoneId defaultZone = ZoneId.systemDefault();
    private volatile boolean evacuated;
    /** Odd while an edit has reached only some of {@link #configured}, {@link #copySets} and {@link #suspensions}. */
    private final AtomicLong edits = new AtomicLong();
    private volatile boolean severalServers;
    /** Keeps each instance stable, because {@link RenderCache} compares by identity. */
    private final Map<WorkloadKey, Unplaced> unplaced;
    /** Whether objects from a config file are removed when this file has no entry for them. */
    private volatile boolean prune = true;

    private record Unplaced(Workload declared, DesiredState refused) {}

    private record Parsed(String uid, @Nullable Long generation, @Nullable JsonNode spec, DesiredState desired) {
        boolean isOf(WorkloadResource resource) {
            return uid.equals(resource.getMetadata().getUid())
                    && Objects.equals(generation, resource.getMetadata().getGeneration())
                    && Objects.equals(spec, resource.getSpec());
        }
    }

    public DesiredStates(InformerCache cache, ReferencedResources references, Overrides overrides,
            WorkloadMemory memory, InstantSource clock) {
        this.clock = clock;
        this.overrides = overrides;
        this.parsed = memory.newMap();
        this.unplaced = memory.newMap();
        this.possiblyMissed = memory.newMap();
        this.cache = cache;
        this.references = references;
        this.suspensions = new Suspensions(overrides, clock, this::configuredAt);
    }

    /** Replaces the entries of the config file. Returns the old and the new keys. */
    public synchronized Set<WorkloadKey> configure(List<Workload> workloads) {
        Map<WorkloadKey, Workload> next = new LinkedHashMap<>();
        Map<WorkloadKey, Set<WorkloadKey>> refer = new HashMap<>();
        for (Workload workload : workloads) {
            next.put(workload.key(), workload);
            Workload old = configured.get(workload.key());
            if (old == null || !old.spec().equals(workload.spec())) {
                configuredAt.put(workload.key(), clock.instant());
            }
            workload.reference().ifPresent(
                    reference -> refer.computeIfAbsent(target(workload.key(), reference), _ -> new HashSet<>())
                            .add(workload.key()));
        }
        Set<WorkloadKey> concerned = new TreeSet<>(configured.keySet());
        concerned.addAll(next.keySet());
        configuredAt.keySet().retainAll(next.keySet());
        edits.incrementAndGet();
        copySets = CopySet.of(workloads);
        configured = Collections.unmodifiableMap(next);
        suspensions.configure(configured);
        edits.incrementAndGet();
        referrers = Map.copyOf(refer);
        references.follow(refer.keySet());
        return concerned;
    }

    public Set<WorkloadKey> configuredKeys() {
        return configured.keySet();
    }

    /** The copies among which a workload is; empty if it is no copy. */
    public Optional<CopySet> copySet(WorkloadKey key) {
        return Optional.ofNullable(copySets.get(key));
    }

    /** Reads several desired states, all of one version of the config file. */
    public <T> T readTogether(Supplier<T> read) {
        long before = edits.get();
        T result = read.get();
        if (before % 2 == 0 && before == edits.get()) {
            return result;
        }
        synchronized (this) {
            return read.get();
        }
    }

    public void savedAt(Map<WorkloadKey, Instant> times) {
        savedAt = Map.copyOf(times);
    }

    /** The time zone of a schedule that names none. */
    public ZoneId defaultZone() {
        return defaultZone;
    }

    public void defaultZone(ZoneId zone) {
        defaultZone = zone;
    }

    /** When the servers saved, or else this controller loaded, the present spec of an entry of the config file; empty if a custom resource supplies it. */
    public Optional<Instant> configuredAt(WorkloadKey key) {
        Instant saved = savedAt.getOrDefault(key, Instant.MAX);
        // The clock of the server that saved it may be ahead.
        return entry(key).filter(entry -> entry.reference().isEmpty()).map(_ -> configuredAt.get(key))
                .map(loaded -> saved.isBefore(loaded) ? saved : loaded);
    }

    /** Notes that this controller begins to lead now, perhaps after another. */
    public void beginTerm() {
        othersLedUntil = clock.instant();
    }

    /** The schedule of an entry of the config file that has no record. It starts no time before this leader's term. */
    public Optional<FirstSchedule> firstSchedule(WorkloadKey key, CronJobSpec spec) {
        Optional<Instant> since = configuredAt(key);
        if (since.isEmpty()) {
            return Optional.empty();
        }
        FirstSchedule first = FirstSchedule.of(spec, since.get(), othersLedUntil, defaultZone);
        first.possiblyMissed().ifPresent(times -> possiblyMissed.put(key, times));
        return Optional.of(first);
    }

    public Optional<TimeRange> possiblyMissed(WorkloadKey key) {
        return Optional.ofNullable(possiblyMissed.get(key));
    }

    /** Sets whether {@link UnplacedPrograms} are refused. Returns whether that has changed. */
    public synchronized boolean severalServers(boolean several) {
        boolean changed = several != severalServers;
        severalServers = several;
        return changed;
    }

    public void pruneFileWorkloads(boolean allowed) {
        prune = allowed;
        suspensions.complete(allowed);
    }

    boolean prunesFileWorkloads() {
        return prune;
    }

    public Suspensions suspensions() {
        return suspensions;
    }

    /** Whether something of a config file is there that this controller must neither run nor remove. */
    private boolean retained(WorkloadKey key) {
        return !prune && !configured.containsKey(key) && cache.resource(key).isEmpty()
                && Stream.concat(cache.mainObjectsOf(key), cache.objectsOf(key))
                        .anyMatch(object -> cache.hasOwnTenantLabel(object) && new MarkedObject(object).fromFile()
                                && !new MarkedObject(object).annotation(Marks.ORPHANED).equals("true"));
    }

    /** Whether a workload was deleted, as opposed to evacuated, so that its record goes too. */
    public boolean removed(WorkloadKey key) {
        return cache.resource(key).map(HasMetadata::isMarkedForDeletion).orElse(prune) && !configured.containsKey(key);
    }

    public Set<WorkloadKey> referrers(WorkloadKey resource) {
        return referrers.getOrDefault(resource, Set.of());
    }

    /** Every declared workload, sorted. */
    public Set<WorkloadKey> keys() {
        return unsortedKeys().collect(Collectors.toCollection(TreeSet::new));
    }

    /** The same, lazily and with duplicates. */
    public Stream<WorkloadKey> unsortedKeys() {
        Stream<WorkloadKey> wanted = Stream.concat(configured.keySet().stream(),
                cache.resources().filter(cache::isOurs).map(WorkloadResource::key));
        return prune ? wanted : Stream.concat(wanted, cache.present().filter(this::retained));
    }

    /** While set, every workload is absent, because the tenant runs in another cluster. */
    public void evacuate(boolean all) {
        evacuated = all;
    }

    /** Whether an object's name is a workload's, with a prefix or suffix. */
    public boolean isNamedAfterWorkload(ObjectReference about) {
        String namespace = String.valueOf(about.getNamespace());
        String[] words = String.valueOf(about.getName()).split("-", -1);
        // A claim's name begins with its volume's.
        int latest = "PersistentVolumeClaim".equals(about.getKind()) ? words.length : 1;
        for (int from = 0; from < latest; from++) {
            for (int to = words.length; to > from; to--) {
                String name = String.join("-", Arrays.asList(words).subList(from, to));
                if (Stream.of(WorkloadKind.values())
                        .anyMatch(kind -> isDeclared(new WorkloadKey(kind, namespace, name)))) {
                    return true;
                }
            }
        }
        return cache.isOwnRecord(about);
    }

    /** Cheaper than {@link #of}, and enough to tell what is being removed. */
    public boolean isDeclared(WorkloadKey key) {
        return (!evacuated && configured.containsKey(key))
                || resource(key).filter(resource -> resource.getMetadata().getDeletionTimestamp() == null).isPresent();
    }

    /** The desired state, with the {@link Overrides}. */
    public DesiredState of(WorkloadKey key) {
        if (evacuated) {
            return new DesiredState.Absent(true);
        }
        // An entry of one file must not be combined with the suspensions of another, which may have passed its own on.
        return readTogether(() -> withOverrides(key));
    }

    private DesiredState withOverrides(WorkloadKey key) {
        DesiredState declared = declared(key);
        return entry(key).isPresent() ? overrides.applyTo(key, declared, suspensions.data()) : declared;
    }

    /** Who has suspended a workload by an order; empty if it is not suspended, or if that is unknown. */
    public String suspendedBy(WorkloadKey key) {
        if (entry(key).isPresent()) {
            return Overrides.entryOf(suspensions.data(), key).suspendedBy();
        }
        return resource(key).map(Authors::ofSuspension).orElse("");
    }

    /** The entry of the config file that is in force for a key. */
    public Optional<Workload> entry(WorkloadKey key) {
        return Optional.ofNullable(configured.get(key)).filter(entry -> !refersToItself(entry));
    }

    /** The desired state without the {@link Overrides}. */
    @SuppressWarnings("ReferenceEquality")
    public DesiredState declared(WorkloadKey key) {
        DesiredState written = written(key);
        if (!severalServers || !(written instanceof DesiredState.Present(Workload workload))
                || !UnplacedPrograms.isUnplaced(workload)) {
            return written;
        }
        Unplaced known = unplaced.get(key);
        if (known == null || known.declared != workload) {
            known = new Unplaced(workload, new DesiredState.Present(UnplacedPrograms.REFUSAL.applyTo(workload)));
            unplaced.put(key, known);
        }
        return known.refused;
    }

    private DesiredState written(WorkloadKey key) {
        if (retained(key)) {
            return new DesiredState.Invalid("a config file that this controller does not have", Reason.NotConfigured,
                    "it is left as it is, because this controller has no config file that lists workloads; give it the file, or `workloads: {}` to remove them all");
        }
        Workload entry = configured.get(key);
        if (entry != null && !refersToItself(entry)) {
            return entry.reference().map(reference -> resolve(entry, reference))
                    .orElseGet(() -> new DesiredState.Present(entry));
        }
        return resource(key).filter(resource -> resource.getMetadata().getDeletionTimestamp() == null).map(this::read)
                .orElseGet(() -> entry == null
                        ? new DesiredState.Absent(false)
                        : missing(entry, target(key, entry.reference().orElseThrow())));
    }

    /** The custom resource under a key, if it is ours; also one that is being deleted. */
    public Optional<WorkloadResource> resource(WorkloadKey key) {
        return cache.resource(key).filter(cache::isOurs);
    }

    /** The position of the config file entry that shadows the custom resource of a key. */
    public Optional<String> clash(WorkloadKey key) {
        Workload entry = configured.get(key);
        return entry != null && !refersToItself(entry) && resource(key).isPresent()
                ? Optional.of(entry.origin().describe())
                : Optional.empty();
    }

    private static boolean refersToItself(Workload entry) {
        return entry.reference().map(reference -> target(entry.key(), reference).equals(entry.key())).orElse(false);
    }

    private DesiredState resolve(Workload entry, ResourceReference reference) {
        WorkloadKey target = target(entry.key(), reference);
        Optional<ReferencedResources.Lookup> lookup = references.get(target);
        Optional<WorkloadResource> known = lookup.isPresent() ? lookup.get().resource() : cache.resource(target);
        if (lookup.isEmpty() && known.isEmpty() && references.mayBeDropped(target)) {
            return unresolved(entry, target, "has not been read yet");
        }
        Optional<WorkloadResource> resource = known.filter(found -> !cache.hasOtherTenantLabel(found));
        if (resource.isEmpty()) {
            return missing(entry, target);
        }
        return switch (read(resource.get())) {
            case DesiredState.Present run -> new DesiredState.Present(
                    Workload.of(entry.key(), entry.origin(), run.workload().spec().orElseThrow()));
            case DesiredState.Invalid invalid ->
                new DesiredState.Invalid(entry.origin().describe(), invalid.reason(), invalid.message());
            case DesiredState.Absent absent -> absent;
        };
    }

    /** Fields beside a reference are the fallback while the resource does not exist. */
    private static DesiredState missing(Workload entry, WorkloadKey target) {
        if (entry.spec().isPresent()) {
            return new DesiredState.Present(entry);
        }
        return unresolved(entry, target, "does not exist or is another tenant's");
    }

    private static DesiredState unresolved(Workload entry, WorkloadKey target, String why) {
        return new DesiredState.Invalid(entry.origin().describe(), Reason.ReferenceMissing,
                "takes its spec from " + target.kind().resourceKind() + " "
                        + target.namespace() + "/" + target.name() + ", which " + why);
    }

    private DesiredState read(WorkloadResource resource) {
        Parsed before = parsed.get(resource.key());
        if (before != null && before.isOf(resource)) {
            return before.desired;
        }
        DesiredState desired = parse(resource);
        String uid = Objects.requireNonNullElse(resource.getMetadata().getUid(), "");
        parsed.put(resource.key(),
                new Parsed(uid, resource.getMetadata().getGeneration(), resource.getSpec(), desired));
        return desired;
    }

    private static DesiredState parse(WorkloadResource resource) {
        Problems problems = new Problems();
        Optional<Workload> workload = resource.read(problems);
        if (workload.isPresent()) {
            return new DesiredState.Present(workload.get());
        }
        String message = problems.list().stream().map(DesiredStates::withoutLocation).collect(Collectors.joining("; "));
        return new DesiredState.Invalid(new Origin.CustomResource(resource.key(), "", 0).describe(), Reason.InvalidSpec,
                message);
    }

    /** A problem of a custom resource, whose location would only repeat the resource's name. */
    public static String withoutLocation(Problem problem) {
        String line = problem.toString();
        return line.substring(problem.at().toString().length() + 2);
    }

    private static WorkloadKey target(WorkloadKey from, ResourceReference reference) {
        WorkloadKind kind = WorkloadKind.ofResourceKind(reference.kind()).orElse(from.kind());
        return new WorkloadKey(kind, reference.namespace().orElse(from.namespace()), reference.name());
    }
}
