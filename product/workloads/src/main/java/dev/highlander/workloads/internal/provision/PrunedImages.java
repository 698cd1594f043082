package dev.highlander.workloads.internal.provision;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.apply.LeaderApi;
import dev.highlander.workloads.internal.desired.Rendering;
import dev.highlander.workloads.internal.plan.FailedPulls;
import dev.highlander.workloads.internal.pod.GuardTemplate;
import dev.highlander.workloads.internal.pod.ImagePins;
import dev.highlander.workloads.internal.pod.PodContainers;
import dev.highlander.workloads.internal.reason.Reason;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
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

    /** The pods of a Deployment or StatefulSet follow its template. Those of a process or a Job do not. */
    void replacePods(Snapshot snapshot, FailedPulls pulls) {
        Rendering rendering = snapshot.rendering().orElseThrow();
        if (snapshot.key().kind() == WorkloadKind.PROCESS) {
            for (Pod pod : pulls.pods()) {
                if (new FailedPulls(List.of(pod)).areEndedBy(rendering.objects().getFirst().object())) {
                    leader.api().delete(pod);
                    leader.events().warning(snapshot, Reason.PodReplaced, "deleted pod " + pod.getMetadata().getName()
                            + ": it cannot pull an image, and its replacement gets a newer one");
                }
            }
        } else if (snapshot.key().kind() == WorkloadKind.CRON_JOB && rendering.guard().isPresent()) {
            snapshot.observed().pods().stream()
                    .filter(pod -> new PodFacts(pod).phase().equals("Pending") && !pod.isMarkedForDeletion())
                    .forEach(pod -> updateRun(snapshot, pod,
                            PodTemplates.of(rendering.objects().getFirst().object()).orElseThrow().getSpec()));
        }
    }

    /**
     * A Job's template cannot change, and deleting it would lose the run. A pod's images can, if they start the same way and none of them has run. That also
     * applies to the pod of a retry, whose node may still have the old digest.
     */
    private void updateRun(Snapshot snapshot, Pod cached, PodSpec wanted) {
        Pod pod = outdated(cached, wanted).isEmpty()
                ? null
                : leader.reader().get(Pod.class, snapshot.key().namespace(), cached.getMetadata().getName())
                        .orElse(null);
        if (pod == null) {
            return;
        }
        for (Container container : outdated(pod, wanted)) {
            Container next = ImagePins.named(wanted, container.getName()).orElseThrow();
            if (!next.getCommand().equals(container.getCommand()) || !next.getArgs().equals(container.getArgs())
                    || hasRun(pod, container)) {
                if (!ImagePins.unpullable(pod).isEmpty()) {
                    leader.events().warning(snapshot, Reason.ImagePruned,
                            "pod " + pod.getMetadata().getName() + " cannot pull "
                                    + container.getImage() + "; delete its Job, and later runs get " + next.getImage());
                }
                return;
            }
            container.setImage(next.getImage());
        }
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.set("spec", leader.reader().client().getKubernetesSerialization()
                .convertValue(pod.getSpec(), ObjectNode.class).retain("containers", "initContainers"));
        leader.api().patchPod(pod, patch);
    }

    /** The containers whose tag has another digest by now, and those of an old agent that cannot be pulled. */
    private static List<Container> outdated(Pod pod, PodSpec wanted) {
        List<String> failing = ImagePins.unpullable(pod).stream().map(Container::getImage).toList();
        return PodContainers.all(pod.getSpec()).filter(container -> ImagePins.named(wanted, container.getName())
                .filter(next -> ImagePins.differ(next.getImage(), container.getImage()))
                .filter(next -> GuardTemplate.OWN_CONTAINERS.contains(container.getName())
                        ? failing.contains(container.getImage())
                        : ImagePins.digestOf(next).isPresent()
                                && ImagePins.nameOf(next).equals(ImagePins.nameOf(container)))
                .isPresent()).toList();
    }

    private static boolean hasRun(Pod pod, Container container) {
        return Stream
                .concat(pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream())
                .anyMatch(status -> status.getName().equals(container.getName())
                        && !requireNonNullElse(status.getContainerID(), "").isEmpty());
    }
}
