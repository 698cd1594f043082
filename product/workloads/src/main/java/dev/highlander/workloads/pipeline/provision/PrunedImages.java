package dev.highlander.workloads.pipeline.provision;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.FailedPulls;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the digests of declared workloads that their registries have dropped, and replaces the pods that no rollout would. Thread-safe for different workloads. */
final class PrunedImages {
    private static final Logger log = LoggerFactory.getLogger(PrunedImages.class);
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final LeaderApi leader;
    private final ImageConfig.Source registries;
    private final TimeSource time;
    /** By the pinned digest. */
    private final Map<WorkloadKey, Map<String, Lookup>> lookups;

    private record Lookup(Future<Optional<ImageConfig>> response, long startedAt) {}

    PrunedImages(LeaderApi leader, ImageConfig.Source registries, TimeSource time) {
        this.leader = leader;
        this.registries = registries;
        this.time = time;
        this.lookups = leader.memory().newMap();
    }

    /** See {@link ImagePins#replacementOf}. Also empty until the registry has responded. */
    Optional<ImageConfig> replacementOf(WorkloadKey key, String image, ImageConfig pinned,
            Optional<String> architecture) {
        Map<String, Lookup> byDigest = lookups.computeIfAbsent(key, _ -> new HashMap<>());
        byDigest.values()
                .removeIf(lookup -> lookup.response.isDone() && time.since(lookup.startedAt).compareTo(RETRY) >= 0);
        Future<Optional<ImageConfig>> response = byDigest.computeIfAbsent(pinned.digest(), _ -> {
            FutureTask<Optional<ImageConfig>> task = new FutureTask<>(() -> {
                try {
                    return ImagePins.replacementOf(image, pinned, registries, architecture);
                } catch (IOException | RuntimeException e) {
                    log.warn("a pod cannot pull its digest, and the tag cannot be read image={} error=\"{}\"", image,
                            e.toString());
                    return Optional.empty();
                }
            });
            Thread.ofVirtual().name("registry").start(task);
            return new Lookup(task, time.nanos());
        }).response;
        return response.isDone() ? response.resultNow() : Optional.empty();
    }

    /** The pods of a Deployment or StatefulSet follow its template. A Job is replaced by the cron rules. */
    void replacePods(Snapshot snapshot, FailedPulls pulls) {
        Rendering rendering = snapshot.rendering().orElseThrow();
        if (snapshot.key().kind() == WorkloadKind.PROCESS) {
            for (Pod pod : pulls.pods()) {
                if (new FailedPulls(List.of(pod)).areEndedBy(rendering.objects().getFirst().object())) {
                    leader.api().delete(pod);
                    leader.events().warning(snapshot.subject(), Reason.PodReplaced,
                            "deleted pod " + pod.getMetadata().getName()
                                    + ": it cannot pull an image, and its replacement gets a newer one");
                }
            }
        }
    }
}
