package dev.highlander.workloads.internal.guard.provision;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.apply.LeaderApi;
import dev.highlander.workloads.internal.desired.Rendering;
import dev.highlander.workloads.internal.plan.Plan;
import dev.highlander.workloads.internal.reason.Reason;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.PodTemplates;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the entry point of a guarded workload that has no command. One for each term; thread-safe for different workloads.
 *
 * <ol>
 * <li>The registry is asked once for each version of the pod template. Until it has answered, the workload's objects stay as they are.
 * <li>The answer is stored with its digest on the record that owns the guard's rights. Every pod of that version is made from it, whichever controller
 * leads, so neither a moved tag nor a registry that is down changes anything.
 * <li>If the registry fails and the image's name is unchanged, the stored answer serves the new version too.
 * </ol>
 */
public final class ImageConfigs {
    private static final Logger log = LoggerFactory.getLogger(ImageConfigs.class);
    private static final String ANNOTATION = "highlander.plexobject.io/image-config";
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final LeaderApi leader;
    private final GuardOwners owners;
    private final ImageConfig.Source registries;
    private final List<String> architectures;
    private final TimeSource time;
    private final Map<WorkloadKey, Lookup> lookups;

    /** The annotation's content. */
    record Stored(String image, String template, ImageConfig config) {}

    /** A request, which runs on a thread of its own, and the failure of the one before. */
    private record Lookup(String template, Future<ImageConfig> answer, long startedAt, Optional<String> lastFailure) {}

    public ImageConfigs(LeaderApi leader, GuardOwners owners, ImageConfig.Source registries, List<String> architectures,
            TimeSource time) {
        this.owners = owners;
        this.registries = registries;
        this.architectures = architectures;
        this.time = time;
        this.leader = leader;
        this.lookups = leader.memory().newMap();
    }

    /** A rendering with the configuration that is stored for its image, if it needs one. */
    static Rendering complete(GuardOwners owners, Rendering rendering) {
        return stored(owners, rendering).map(stored -> rendering.with(stored.config)).orElse(rendering);
    }

    /** The plan, or one without actions while the entry point is not known. */
    public Plan await(Snapshot snapshot, Plan plan) {
        Rendering rendering = snapshot.rendering().filter(it -> it.commandless().isPresent()).orElse(null);
        if (rendering == null || plan.is(Phase.Refused)
                || (rendering.spec().template().suspend() && snapshot.main().isPresent())) {
            return plan;
        }
        String image = rendering.commandless().orElseThrow();
        String template = rendering.safeguards().template().isEmpty()
                ? rendering.fingerprint()
                : rendering.safeguards().template();
        Optional<Stored> stored = stored(owners, rendering);
        Plan waiting = Plan.of(Phase.Pending, Reason.ReadingImage, "the entry point of " + image + " is being read")
                .requeue(Plan.SOON).requeue(plan.requeueAfter());
        if (stored.filter(known -> known.template.equals(template)).isPresent()) {
            lookups.remove(snapshot.key());
            // The record may have arrived after the snapshot was taken.
            return rendering.image().equals(stored.map(Stored::config)) ? plan : waiting;
        }
        Lookup lookup = lookUp(rendering, image, template);
        Optional<String> failure = failure(lookup);
        if (!lookup.answer.isDone() && failure.isEmpty()) {
            return waiting;
        }
        if (failure.isPresent() && stored.isEmpty()) {
            return Plan.of(Phase.Refused, Reason.ImageUnreadable, "the entry point of " + image + " cannot be read: "
                    + failure.get() + "; or set `command`").requeue(lookup.answer.isDone() ? Plan.RESYNC : Plan.SOON)
                    .requeue(plan.requeueAfter());
        }
        if (store(snapshot.key(), new Stored(image, template,
                failure.isEmpty() ? lookup.answer.resultNow() : stored.orElseThrow().config))) {
            failure.ifPresent(why -> leader.events().warning(snapshot, Reason.ImageUnreadable,
                    image + " keeps its digest, because its registry cannot be asked: " + why));
        }
        return waiting;
    }

    private Lookup lookUp(Rendering rendering, String image, String template) {
        WorkloadKey key = rendering.workload().key();
        Optional<Lookup> last = Optional.ofNullable(lookups.get(key))
                .filter(lookup -> lookup.template.equals(template));
        if (last.filter(lookup -> lookup.answer.state() != Future.State.FAILED
                || time.since(lookup.startedAt).compareTo(RETRY) < 0).isPresent()) {
            return last.orElseThrow();
        }
        PodTemplateSpec pod = PodTemplates.of(rendering.plain().getFirst().object()).orElseThrow();
        Optional<String> architecture = ImageConfig.architecture(pod.getSpec())
                .or(() -> Optional.of(architectures).filter(all -> all.size() == 1)
                        .map(all -> all.getFirst()));
        FutureTask<ImageConfig> answer = new FutureTask<>(() -> {
            ImageConfig config = registries.read(image, architecture);
            if (!config.hasProgram(PodTemplates.main(pod))) {
                throw new IOException("the image has none");
            }
            return config;
        });
        Thread.ofVirtual().name("registry").start(answer);
        Lookup lookup = new Lookup(template, answer, time.nanos(), last.flatMap(ImageConfigs::failure));
        lookups.put(key, lookup);
        return lookup;
    }

    private static Optional<String> failure(Lookup lookup) {
        return switch (lookup.answer.state()) {
            case FAILED -> Optional.of(lookup.answer.exceptionNow())
                    .map(e -> e instanceof IOException ? e.getMessage() : e.toString());
            case RUNNING -> lookup.lastFailure;
            case SUCCESS, CANCELLED -> Optional.empty();
        };
    }

    /** False if the record is not in the cache yet. */
    private boolean store(WorkloadKey key, Stored stored) {
        Optional<WorkloadRecord> record = owners.of(key);
        record.ifPresent(old -> {
            WorkloadRecord annotated = new WorkloadRecord();
            annotated.setMetadata(new ObjectMetaBuilder(old.getMetadata())
                    .addToAnnotations(ANNOTATION, JSON.valueToTree(stored).toString()).build());
            leader.api().replace(annotated, new WorkloadRecord());
        });
        return record.isPresent();
    }

    private static Optional<Stored> stored(GuardOwners owners, Rendering rendering) {
        return rendering.commandless().flatMap(image -> owners.of(rendering.workload().key())
                .map(record -> new MarkedObject(record).annotation(ANNOTATION)).filter(text -> !text.isEmpty())
                .flatMap(ImageConfigs::parse).filter(stored -> image.equals(stored.image)));
    }

    private static Optional<Stored> parse(String text) {
        try {
            return Optional.ofNullable(JSON.readValue(text, Stored.class));
        } catch (JsonProcessingException e) {
            log.debug("a stored image configuration is invalid, and is read again error=\"{}\"",
                    e.getOriginalMessage());
            return Optional.empty();
        }
    }
}
