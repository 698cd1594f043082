package dev.highlander.workloads.pipeline.provision;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.guard.pod.SidecarEntrypoints;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.FailedPulls;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the entry points of a guarded workload's containers that have no command. One for each term; thread-safe for different workloads.
 *
 * <ol>
 * <li>The registry is asked once for each version of the pod template. Until it has answered, the workload's objects stay as they are.
 * <li>The answer is stored with its digest on the record that owns the guard's rights. Every pod of that version is made from it, whichever controller
 * leads, so neither a moved tag nor a registry that is down changes anything.
 * <li>If the registry fails and the image's name is unchanged, the stored answer serves the new version too. Rejected credentials refuse it instead.
 * <li>Otherwise the workload is refused, and the image is asked for again. Its container could not be guarded.
 * <li>If a pod cannot pull a digest because the registry has dropped it, the tag is read again: see {@link PrunedImages}.
 * </ol>
 */
public final class ImageConfigs {
    private static final Logger log = LoggerFactory.getLogger(ImageConfigs.class);
    private static final String MAIN = "highlander.plexobject.io/image-config";
    private static final String SIDECARS = "highlander.plexobject.io/sidecar-image-configs";
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final LeaderApi leader;
    private final RecordStore records;
    private final ImageConfig.Source registries;
    private final List<String> architectures;
    private final TimeSource time;
    private final PrunedImages pruned;
    private final Map<WorkloadKey, Map<String, Lookup>> lookups;

    /** The content of the annotation {@link #MAIN}. */
    record Main(String image, String template, ImageConfig config) {}

    /** The content of the annotation {@link #SIDECARS}. */
    record Sidecars(String template, SidecarEntrypoints entrypoints) {
        Sidecars {
            requireNonNull(template, "template");
            requireNonNull(entrypoints, "entrypoints");
        }
    }

    /** A request for one image, which runs on a thread of its own, and the failure of the request before. */
    private record Lookup(String template, Future<ImageConfig> response, long startedAt,
            Optional<Throwable> lastError) {
        Optional<Throwable> error() {
            return switch (response.state()) {
                case FAILED -> Optional.of(response.exceptionNow());
                case RUNNING -> lastError;
                case SUCCESS, CANCELLED -> Optional.empty();
            };
        }

        boolean isUnauthorized() {
            return error().orElse(null) instanceof ImageConfig.UnauthorizedException;
        }

        Optional<String> failure() {
            return error().map(e -> e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
        }
    }

    public ImageConfigs(LeaderApi leader, RecordStore records, ImageConfig.Source registries,
            List<String> architectures,
            TimeSource time) {
        this.records = records;
        this.registries = registries;
        this.architectures = architectures;
        this.time = time;
        this.leader = leader;
        this.pruned = new PrunedImages(leader, registries, time);
        this.lookups = leader.memory().newMap();
    }

    /** A rendering with the entry points that are stored for it, if it needs any. */
    public static Rendering complete(RecordStore records, Rendering rendering) {
        Optional<Main> main = readStoredMain(records, rendering);
        Rendering withMain = main.isPresent() ? rendering.with(main.get().config) : rendering;
        if (withMain.guarding().images().isEmpty()) {
            return withMain;
        }
        Optional<Sidecars> sidecars = readStored(records, rendering, SIDECARS, Sidecars.class);
        return sidecars.isPresent() ? withMain.with(sidecars.get().entrypoints) : withMain;
    }

    /** The plan, or one without actions while an entry point is not known. */
    public Plan await(Snapshot snapshot, Plan plan) {
        Rendering rendering = snapshot.rendering().orElse(null);
        if (rendering == null || plan.is(Phase.Refused)
                || (rendering.spec().template().suspend() && snapshot.main().isPresent())) {
            return plan;
        }
        Optional<Plan> waiting = copyMainToSidecars(rendering);
        if (waiting.isEmpty() && rendering.commandless().isPresent()) {
            waiting = awaitMain(snapshot, rendering, rendering.commandless().get());
        }
        if (waiting.isEmpty()) {
            waiting = awaitSidecars(rendering, plan);
        }
        if (waiting.isPresent()) {
            return waiting.get().requeue(plan.requeueAfter());
        }
        lookups.remove(snapshot.key());
        if (plan.changesObjects() || dropUnused(rendering)) {
            return plan;
        }
        return replacePruned(snapshot, rendering, plan);
    }

    /** An image may move from the main container to another while its registry is down. Empty unless it has written. */
    private Optional<Plan> copyMainToSidecars(Rendering rendering) {
        Main main = readStored(records, rendering, MAIN, Main.class).orElse(null);
        Sidecars sidecars = readStored(records, rendering, SIDECARS, Sidecars.class)
                .orElse(new Sidecars("", SidecarEntrypoints.NONE));
        if (main == null || !rendering.guarding().images().contains(main.image)
                || sidecars.template.equals(templateOf(rendering))) {
            return Optional.empty();
        }
        // If both were stored for one template, its pods have run the main container's digest.
        Map<String, ImageConfig> configs = new HashMap<>(sidecars.entrypoints.configs());
        if (configs.containsKey(main.image) && !sidecars.template.equals(main.template)) {
            return Optional.empty();
        }
        configs.put(main.image, main.config);
        // For no template, so that the registry is still asked.
        store(rendering, SIDECARS, new Sidecars("", new SidecarEntrypoints(configs, Map.of())));
        return Optional.of(waitForImage(main.image));
    }

    /** Pods may run a newer version while an image is not pinned, so its old digest must not serve a later template. Returns whether it has written. */
    private boolean dropUnused(Rendering rendering) {
        WorkloadRecord record = records.cachedGuardOwner(rendering.workload().key()).orElse(null);
        if (record == null || rendering.guard().isEmpty()) {
            return false;
        }
        Map<String, String> annotations = record.getMetadata().getAnnotations();
        if (annotations.containsKey(MAIN) && rendering.commandless().isEmpty()) {
            leader.api().annotateOwner(record, MAIN, "");
            return true;
        }
        if (annotations.containsKey(SIDECARS) && rendering.guarding().commandless().isEmpty()) {
            leader.api().annotateOwner(record, SIDECARS, "");
            return true;
        }
        return false;
    }

    private Plan replacePruned(Snapshot snapshot, Rendering rendering, Plan plan) {
        FailedPulls pulls = FailedPulls.of(snapshot);
        pruned.replacePods(snapshot, pulls);
        if (snapshot.key().kind() == WorkloadKind.PROCESS && snapshot.observed().pods().size() > 1) {
            new OlderStandbys(leader).delete(snapshot);
        }
        if (pulls.pods().isEmpty()) {
            return plan;
        }
        for (Map.Entry<String, ImageConfig> pin : findFailingPins(rendering, pulls).entrySet()) {
            String image = pin.getKey();
            ImageConfig old = pin.getValue();
            Optional<ImageConfig> replacement = pruned.replacementOf(snapshot.key(), image, old,
                    architectureOf(rendering));
            if (replacement.isPresent() && storePin(rendering, image, replacement.get())) {
                leader.events().warning(snapshot.subject(), Reason.ImagePruned,
                        ImagePins.replaced(image, old, replacement.get()));
                return plan.requeue(Plan.SOON);
            }
        }
        return plan.requeue(Plan.RESYNC);
    }

    /** The images that are named by a tag, and pinned to a digest that a pod cannot pull. */
    private static Map<String, ImageConfig> findFailingPins(Rendering rendering, FailedPulls pulls) {
        Map<String, ImageConfig> pins = new HashMap<>(rendering.guarding().entrypoints().configs());
        if (rendering.image().isPresent()) {
            pins.put(rendering.commandless().orElseThrow(), rendering.image().get());
        }
        List<String> failing = new ArrayList<>();
        pulls.containers().forEach(container -> ImagePins.digestOf(container).ifPresent(failing::add));
        pins.entrySet().removeIf(pin -> pin.getKey().contains("@") || !failing.contains(pin.getValue().digest()));
        return pins;
    }

    private boolean storePin(Rendering rendering, String image, ImageConfig config) {
        if (rendering.commandless().equals(Optional.of(image))) {
            return store(rendering, MAIN, new Main(image, templateOf(rendering), config));
        }
        SidecarEntrypoints entrypoints = rendering.guarding().entrypoints().with(image, config);
        return store(rendering, SIDECARS, new Sidecars(templateOf(rendering), entrypoints));
    }

    private Optional<String> architectureOf(Rendering rendering) {
        Optional<String> selected = ImageConfig.architecture(renderPlainTemplate(rendering).getSpec());
        if (selected.isEmpty() && architectures.size() == 1) {
            return Optional.of(architectures.getFirst());
        }
        return selected;
    }

    private static PodTemplateSpec renderPlainTemplate(Rendering rendering) {
        HasMetadata object = rendering.plain().getFirst().object();
        return PodTemplates.of(object).orElseThrow();
    }

    /** Empty if the rendering has the main container's entry point. Otherwise takes the next step to get it. */
    private Optional<Plan> awaitMain(Snapshot snapshot, Rendering rendering, String image) {
        Optional<Main> stored = readStoredMain(records, rendering);
        Optional<Plan> waiting = Optional.of(waitForImage(image));
        if (stored.isPresent() && templateOf(rendering).equals(stored.get().template)) {
            // The record may have arrived after the snapshot was taken.
            return rendering.image().equals(stored.map(Main::config)) ? Optional.empty() : waiting;
        }
        Lookup lookup = lookUp(rendering, image, true);
        boolean done = lookup.response.isDone();
        Optional<String> failure = lookup.failure();
        if (!done && failure.isEmpty()) {
            return waiting;
        }
        if (failure.isPresent() && (stored.isEmpty() || lookup.isUnauthorized())) {
            return Optional.of(refuseUnreadable(image, lookup, ""));
        }
        ImageConfig config = failure.isEmpty() ? lookup.response.resultNow() : stored.orElseThrow().config;
        boolean written = store(rendering, MAIN, new Main(image, templateOf(rendering), config));
        if (written && failure.isPresent()) {
            leader.events().warning(snapshot.subject(), Reason.ImageUnreadable,
                    image + " keeps its digest, because its registry cannot be asked: " + failure.get());
        }
        return waiting;
    }

    private static Plan waitForImage(String image) {
        return Plan.of(Phase.Pending, Reason.ReadingImage, "the entry point of " + image + " is being read")
                .requeue(Plan.SOON);
    }

    private static Plan refuseUnreadable(String image, Lookup lookup, String otherRemedy) {
        String message = "the entry point of " + image + " cannot be read: " + lookup.failure().orElse("")
                + "; or set `command`" + otherRemedy;
        Duration delay = lookup.response.isDone() ? Plan.RESYNC : Plan.SOON;
        return Plan.of(Phase.Refused, Reason.ImageUnreadable, message).requeue(delay);
    }

    /** Empty if the rendering has the entry points of the other containers. Otherwise takes the next step to get them. */
    private Optional<Plan> awaitSidecars(Rendering rendering, Plan plan) {
        if (rendering.guarding().images().isEmpty()) {
            return Optional.empty();
        }
        Optional<Sidecars> stored = readStored(records, rendering, SIDECARS, Sidecars.class);
        SidecarEntrypoints earlier = stored.map(Sidecars::entrypoints).orElse(SidecarEntrypoints.NONE);
        Plan meanwhile = plan.changesObjects()
                ? Plan.of(Phase.Pending, Reason.ReadingImage, "the entry points of its other containers are being read")
                : plan;
        Optional<Plan> waiting = Optional.of(meanwhile.requeue(Plan.SOON));
        if (stored.isPresent() && stored.get().template.equals(templateOf(rendering))) {
            return earlier.equals(rendering.guarding().entrypoints()) ? Optional.empty() : waiting;
        }
        Map<String, Lookup> byImage = new HashMap<>();
        rendering.guarding().images().forEach(image -> byImage.put(image, lookUp(rendering, image, false)));
        boolean done = byImage.values().stream().allMatch(lookup -> lookup.response.isDone());
        for (Map.Entry<String, Lookup> each : byImage.entrySet()) {
            Lookup lookup = each.getValue();
            if (lookup.isUnauthorized()
                    || (lookup.failure().isPresent() && !earlier.configs().containsKey(each.getKey()))) {
                return Optional
                        .of(refuseUnreadable(each.getKey(), lookup, ", or name its container in `guard.passive`"));
            }
        }
        if (done) {
            SidecarEntrypoints entrypoints = collectEntrypoints(byImage, earlier);
            store(rendering, SIDECARS, new Sidecars(templateOf(rendering), entrypoints));
        }
        return waiting;
    }

    /** The results of finished lookups. An image whose lookup has failed keeps its earlier entry point. */
    private static SidecarEntrypoints collectEntrypoints(Map<String, Lookup> byImage, SidecarEntrypoints earlier) {
        Map<String, ImageConfig> configs = new HashMap<>();
        byImage.forEach((image, lookup) -> {
            Optional<String> failure = lookup.failure();
            if (failure.isEmpty()) {
                configs.put(image, lookup.response.resultNow());
            } else {
                configs.put(image, requireNonNull(earlier.configs().get(image)));
                log.warn("an image keeps its digest, because its registry cannot be asked image={} error=\"{}\"", image,
                        failure.get());
            }
        });
        return new SidecarEntrypoints(configs, Map.of());
    }

    private Lookup lookUp(Rendering rendering, String image, boolean main) {
        Map<String, Lookup> byImage = lookups.computeIfAbsent(rendering.workload().key(), _ -> new HashMap<>());
        byImage.values().removeIf(lookup -> !lookup.template.equals(templateOf(rendering)));
        Lookup last = byImage.get(image);
        if (last != null && !isDueForRetry(last)) {
            return last;
        }
        PodTemplateSpec pod = renderPlainTemplate(rendering);
        Optional<String> architecture = architectureOf(rendering);
        FutureTask<ImageConfig> response = new FutureTask<>(() -> {
            ImageConfig config = registries.read(image, architecture);
            if (main && !config.hasProgram(PodTemplates.main(pod))) {
                throw new IOException("the image has none");
            }
            return config;
        });
        Thread.ofVirtual().name("registry").start(response);
        Optional<Throwable> lastError = last == null ? Optional.empty() : last.error();
        Lookup lookup = new Lookup(templateOf(rendering), response, time.nanos(), lastError);
        byImage.put(image, lookup);
        return lookup;
    }

    private boolean isDueForRetry(Lookup last) {
        return last.response.state() == Future.State.FAILED && time.since(last.startedAt).compareTo(RETRY) >= 0;
    }

    /** False if the record is not in the cache yet. */
    private boolean store(Rendering rendering, String annotation, Object content) {
        Optional<WorkloadRecord> owner = records.cachedGuardOwner(rendering.workload().key());
        if (owner.isEmpty()) {
            return false;
        }
        leader.api().annotateOwner(owner.get(), annotation, JSON.valueToTree(content).toString());
        return true;
    }

    private static String templateOf(Rendering rendering) {
        return rendering.safeguards().template().isEmpty()
                ? rendering.fingerprint()
                : rendering.safeguards().template();
    }

    private static Optional<Main> readStoredMain(RecordStore records, Rendering rendering) {
        Optional<String> image = rendering.commandless();
        if (image.isEmpty()) {
            return Optional.empty();
        }
        return readStored(records, rendering, MAIN, Main.class).filter(main -> image.get().equals(main.image));
    }

    private static <T> Optional<T> readStored(RecordStore records, Rendering rendering, String annotation,
            Class<T> type) {
        Optional<WorkloadRecord> owner = records.cachedGuardOwner(rendering.workload().key());
        String text = owner.isPresent() ? new MarkedObject(owner.get()).annotation(annotation) : "";
        try {
            return text.isEmpty() ? Optional.empty() : Optional.ofNullable(JSON.readValue(text, type));
        } catch (JsonProcessingException e) {
            log.debug("stored entry points are invalid, and are read again error=\"{}\"", e.getOriginalMessage());
            return Optional.empty();
        }
    }
}
