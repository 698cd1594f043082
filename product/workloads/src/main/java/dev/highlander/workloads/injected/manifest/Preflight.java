package dev.highlander.workloads.injected.manifest;

import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.NodeSelectors;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What a user should know before the guard replaces a running pod. {@code inject}, admission and {@code doctor} all give these warnings. Pure. */
public final class Preflight {
    private Preflight() {}

    /**
     * The warnings for an object without standbys, each with its remedy.
     *
     * @param pod its pod's spec, with or without the guard
     * @param related the rest of its manifest, or what {@link RelatedObjects} has read
     * @param classifier that of the controller which serves it
     */
    public static List<String> warnings(ManifestObject object, PodSpec pod, List<ManifestObject> related,
            VolumeClassifier classifier) {
        return warnings(object, pod, related, new Controller.Present(classifier, List.of()),
                new GuardShape(0, false, List.of()));
    }

    static List<String> warnings(ManifestObject object, PodSpec pod, List<ManifestObject> related,
            Controller controller, GuardShape shape) {
        return Stream.of(new EgressCheck(object, related).warnings(pod),
                InitWarnings.of(pod, related.stream().filter(object::mayShareNamespace).toList()), ofSpec(object, pod),
                OutageWarnings.of(object, pod, shape, controller, related)).flatMap(List::stream).toList();
    }

    private static List<String> ofSpec(ManifestObject object, PodSpec pod) {
        List<String> caveats = new ArrayList<>();
        if (object.is(ManifestObject.CRON_JOB) && object.text("/spec/concurrencyPolicy").isEmpty()) {
            caveats.add("spec.concurrencyPolicy defaults to `Allow`, so runs that overlap now wait for each other;"
                    + " set `Forbid` or `Replace`");
        }
        if (object.text("/spec/updateStrategy/type").equals("OnDelete")
                || object.tree().at("/spec/updateStrategy/rollingUpdate/partition").asInt(0) > 0) {
            caveats.add("its updateStrategy does not replace a running pod, which stays unguarded until you do");
        }
        if (pod.getNodeName() != null && !pod.getNodeName().isEmpty()) {
            caveats.add("nodeName bypasses the scheduler, so it cannot fail over, and a running unguarded pod is not"
                    + " waited for; use a nodeSelector");
        } else if (NodeSelectors.selectsOneNode(pod)) {
            caveats.add("its nodeSelector or node affinity allows only one node, so it cannot fail over;"
                    + " select several nodes");
        }
        return caveats;
    }
}
