package dev.highlander.workloads.guard.storage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The annotation by which an owner accepts a lost node's late writes to a volume, and the messages that explain this choice. */
public final class LateWrites {
    /** On a workload's object or pod it lists names of volumes or claims, separated by commas. On a claim it may also be {@code true}. */
    public static final String ANNOTATION = "highlander.plexobject.io/accept-late-writes";

    private LateWrites() {}

    /** The names that an object's annotation lists. */
    public static Set<String> namedIn(HasMetadata object) {
        return PodContainers.split(new MarkedObject(object).annotation(ANNOTATION));
    }

    /** The same for an object or a template as JSON. */
    public static Set<String> namedIn(JsonNode object) {
        return PodContainers.split(object.at("/metadata/annotations").path(ANNOTATION).asText());
    }

    /** What the unfenced volumes of a pod on a lost node risk, and both ways on. */
    public static String waysOn(PodStorage storage, String node) {
        return storage.describeUnfenced() + ", so late writes of node " + node + " could overwrite a successor's."
                + " If the node is off, run `kubectl taint node " + node
                + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`. Or " + howToAccept(storage.unfenced());
    }

    /**
     * The warning for a workload whose node is still there.
     *
     * @param takesOver what starts a successor without asking the classifier, such as "a standby"
     */
    public static String warning(PodStorage storage, Optional<String> takesOver) {
        return storage.describeUnfenced() + consequence(takesOver) + "; use an exclusive disk, or "
                + howToAccept(storage.unfenced());
    }

    /** What follows from an unfenced volume after a node's loss, as the end of a sentence. */
    public static String consequence(Optional<String> takesOver) {
        return takesOver
                .map(what -> ", yet " + what + " takes over from a lost node, whose late writes can then destroy data")
                .orElse(", so a lost pod is left alone until its node returns or has the taint out-of-service");
    }

    public static String howToAccept(List<ClassifiedVolume> volumes) {
        return "accept late writes by annotating the workload or its claim with " + ANNOTATION + "="
                + volumes.stream().map(each -> each.volume().name()).collect(Collectors.joining(","))
                + " (docs/guard/volumes.md)";
    }
}
