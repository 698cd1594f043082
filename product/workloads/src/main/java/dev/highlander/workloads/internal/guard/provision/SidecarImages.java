package dev.highlander.workloads.internal.guard.provision;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.guard.internal.SidecarEntrypoints;
import dev.highlander.workloads.internal.apply.LeaderApi;
import dev.highlander.workloads.internal.desired.Rendering;
import dev.highlander.workloads.internal.plan.Plan;
import dev.highlander.workloads.internal.reason.Reason;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the entry points of a guarded workload's sidecars and init containers that have no command. As in {@link ImageConfigs}, the registries are asked once
 * for each version of the pod template, and every pod of that version is made from what is stored. A failure is stored too: the container then stays
 * unguarded, because a later success would restart pods that nobody has changed. One for each term; thread-safe for different workloads.
 */
public final class SidecarImages {
    private static final Logger log = LoggerFactory.getLogger(SidecarImages.class);
    private static final String ANNOTATION = "highlander.plexobject.io/sidecar-image-configs";
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    private final LeaderApi leader;
    private final GuardOwners owners;
    private final ImageConfig.Source registries;
    private final List<String> architectures;
    private final Map<WorkloadKey, Lookup> lookups;

    /** The annotation's content. */
    record Stored(String template, SidecarEntrypoints entrypoints) {
        Stored {
            requireNonNull(template, "template");
            requireNonNull(entrypoints, "entrypoints");
        }
    }

    /** The requests by image, each on a thread of its own. */
    private record Lookup(String template, Map<String, Future<ImageConfig>> responses) {}

    public SidecarImages(LeaderApi leader, GuardOwners owners, ImageConfig.Source registries,
            List<String> architectures) {
        this.owners = owners;
        this.registries = registries;
        this.architectures = architectures;
        this.leader = leader;
        this.lookups = leader.memory().newMap();
    }

    /** A rendering with the entry points that are stored for it, if it needs any. */
    static Rendering complete(GuardOwners owners, Rendering rendering) {
        return rendering.guarding().images().isEmpty()
                ? rendering
                : owners.of(rendering.workload().key()).flatMap(SidecarImages::stored)
                        .map(stored -> rendering.with(stored.entrypoints)).orElse(rendering);
    }

    /** The plan, or one without actions if it would write objects before the registries have responded. */
    public Plan await(Snapshot snapshot, Plan plan) {
        Rendering rendering = snapshot.rendering().filter(it -> !it.guarding().images().isEmpty()).orElse(null);
        if (rendering == null || plan.is(Phase.Refused)
                || (rendering.spec().template().suspend() && snapshot.main().isPresent()) || isKnown(rendering)) {
            return plan;
        }
        return (plan.changesObjects()
                ? Plan.of(Phase.Pending, Reason.ReadingImage, "the entry points of its other containers are being read")
                        .requeue(plan.requeueAfter())
                : plan).requeue(Plan.SOON);
    }

    /** Whether a rendering has the entry points for its template. If not, takes the next step to get them. */
    private boolean isKnown(Rendering rendering) {
        WorkloadKey key = rendering.workload().key();
        String template = rendering.safeguards().template().isEmpty()
                ? rendering.fingerprint()
                : rendering.safeguards().template();
        Optional<WorkloadRecord> record = owners.of(rendering.workload().key());
        Optional<Stored> stored = record.flatMap(SidecarImages::stored);
        if (stored.isPresent() && stored.get().template.equals(template)) {
            lookups.remove(key);
            // The record may have arrived after the snapshot was taken.
            return stored.get().entrypoints.equals(rendering.guarding().entrypoints());
        }
        Lookup lookup = lookups.get(key);
        if (lookup == null || !lookup.template.equals(template)) {
            lookup = lookUp(rendering, template);
            lookups.put(key, lookup);
        }
        if (record.isPresent() && lookup.responses.values().stream().allMatch(Future::isDone)) {
            store(record.get(), new Stored(template,
                    collect(lookup.responses, stored.map(Stored::entrypoints).orElse(SidecarEntrypoints.NONE))));
        }
        return false;
    }

    private Lookup lookUp(Rendering rendering, String template) {
        Optional<String> architecture = ImageConfig
                .architecture(PodTemplates.of(rendering.plain().getFirst().object()).orElseThrow().getSpec())
                .or(() -> Optional.of(architectures).filter(all -> all.size() == 1)
                        .map(List::getFirst));
        Map<String, Future<ImageConfig>> responses = new HashMap<>();
        for (String image : rendering.guarding().images()) {
            FutureTask<ImageConfig> response = new FutureTask<>(() -> registries.read(image, architecture));
            Thread.ofVirtual().name("registry").start(response);
            responses.put(image, response);
        }
        return new Lookup(template, responses);
    }

    /** An image whose registry fails keeps what was read for an earlier template. */
    private static SidecarEntrypoints collect(Map<String, Future<ImageConfig>> responses, SidecarEntrypoints earlier) {
        Map<String, ImageConfig> configs = new HashMap<>();
        Map<String, String> failures = new HashMap<>();
        responses.forEach((image, response) -> {
            ImageConfig config = response.state() == Future.State.SUCCESS
                    ? response.resultNow()
                    : earlier.configs().get(image);
            if (config != null) {
                configs.put(image, config);
            } else {
                Throwable error = response.exceptionNow();
                failures.put(image,
                        error instanceof IOException ? String.valueOf(error.getMessage()) : error.toString());
            }
            if (config != null && response.state() == Future.State.FAILED) {
                log.warn("an image keeps its digest, because its registry cannot be asked image={} error=\"{}\"", image,
                        response.exceptionNow().getMessage());
            }
        });
        return new SidecarEntrypoints(configs, failures);
    }

    private void store(WorkloadRecord old, Stored stored) {
        WorkloadRecord annotated = new WorkloadRecord();
        annotated.setMetadata(new ObjectMetaBuilder(old.getMetadata())
                .addToAnnotations(ANNOTATION, JSON.valueToTree(stored).toString()).build());
        leader.api().replace(annotated, new WorkloadRecord());
    }

    private static Optional<Stored> stored(WorkloadRecord record) {
        String text = new MarkedObject(record).annotation(ANNOTATION);
        try {
            return text.isEmpty() ? Optional.empty() : Optional.ofNullable(JSON.readValue(text, Stored.class));
        } catch (JsonProcessingException e) {
            log.debug("stored entry points are invalid, and are read again error=\"{}\"", e.getOriginalMessage());
            return Optional.empty();
        }
    }
}
