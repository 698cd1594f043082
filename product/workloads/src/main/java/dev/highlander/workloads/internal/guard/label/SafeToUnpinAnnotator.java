package dev.highlander.workloads.internal.guard.label;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.internal.guard.inject.ManifestObject;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import dev.highlander.workloads.internal.guard.provision.NodeImages;
import dev.highlander.workloads.internal.pipeline.apply.LeaderApi;
import dev.highlander.workloads.internal.pipeline.snapshot.UnchangedTimer;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets the guard be removed while no controller runs. The leader checks the {@link NodeImages} in advance, and
 * annotates an object whose pins are safe to remove. The API server then skips the webhook for that removal. The result
 * holds until a pin moves, because a node that pulls the tag later gets no older image. For one workload and one thread.
 */
final class SafeToUnpinAnnotator {
    /** Its value is the digests that were checked. Whoever lets a pin move removes it first. */
    static final String ANNOTATION = "highlander.plexobject.io/safe-to-unpin";
    /** A kubelet reports a pulled image up to 40 s later. */
    private static final Duration REPORT_DELAY = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofMinutes(10);

    private final LeaderApi leader;
    private final NodeImages nodes;
    private final UnchangedTimer unchecked;
    private Duration due = REPORT_DELAY;

    SafeToUnpinAnnotator(LeaderApi leader, NodeImages nodes, TimeSource time) {
        this.leader = leader;
        this.nodes = nodes;
        this.unchecked = new UnchangedTimer(time);
    }

    /** Call it after each change, and once a minute. {@code known} is what is stored for a labelled object. */
    void run(HasMetadata object, Resolutions known) throws IOException {
        ManifestObject owner = new ManifestObject(ManifestObject.JSON.valueToTree(object));
        if (!owner.isGuarded() && !known.covers(Resolutions.Version.of(owner))) {
            return; // Its pins are about to be stored, or it has lost the guard.
        }
        Map<String, String> pins = owner.isGuarded()
                ? OwnerPins.ofInjected(owner, owner)
                : OwnerPins.ofLabelled(owner, known);
        String digests = pins.isEmpty() ? "none" : String.join(",", new TreeSet<>(pins.values()));
        String checked = new MarkedObject(object).annotation(ANNOTATION);
        Duration age = unchecked.observe(pins, !checked.equals(digests) && isNeeded(owner, pins));
        if (!checked.isEmpty() && !checked.equals(digests)) {
            revoke(leader, object);
        } else if (age.compareTo(REPORT_DELAY) < 0) {
            due = REPORT_DELAY;
        } else if (age.compareTo(due) >= 0) {
            if (nodes.downgradeRisk(pins).isEmpty()) {
                annotate(leader, object, digests);
            } else {
                due = age.plus(RETRY);
            }
        }
    }

    /** Call it even if the cached object has no annotation: it fails with a conflict if that object is outdated. */
    static void revoke(LeaderApi leader, HasMetadata object) {
        annotate(leader, object, null);
    }

    /** Whether the webhook's match conditions would otherwise ask a controller about the removal. */
    private static boolean isNeeded(ManifestObject owner, Map<String, String> pins) {
        return PodContainers.all(owner.podSpec()).anyMatch(container -> owner.isGuarded()
                ? pins.containsKey(ImagePins.nameOf(container)) && !"Always".equals(container.getImagePullPolicy())
                : container.getCommand().isEmpty() && ImagePins.usesCachedTag(container));
    }

    private static void annotate(LeaderApi leader, HasMetadata object, @Nullable String digests) {
        ObjectNode patch = ManifestObject.JSON.createObjectNode();
        patch.withObject("/metadata").put("resourceVersion", object.getMetadata().getResourceVersion())
                .withObject("/annotations").put(ANNOTATION, digests);
        leader.api().patchPreserved(object, patch);
    }
}
