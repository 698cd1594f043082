package dev.highlander.workloads.pipeline.render;

import dev.highlander.host.StartClaim;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What {@code server} and {@code failover} add to a host program's pod. */
final class ServerFields {
    private static final String HOST_NAME = "kubernetes.io/hostname";
    private static final List<String> ABSENCES = List.of("node.kubernetes.io/not-ready",
            "node.kubernetes.io/unreachable");

    private ServerFields() {}

    /** Changes the pod in place, and returns it. */
    static PodTemplateSpec applyTo(PodTemplateSpec pod, WorkloadSpec spec) {
        Optional<String> server = spec.template().server();
        if (spec.template().failsOver()) {
            PodTemplates.annotate(pod.getMetadata(), StartClaim.FAILOVER, server.orElse(StartClaim.ANY_SERVER));
            if (spec instanceof CronJobSpec) {
                // The leader does not create a run's pods, so it chooses their server at the gate.
                Safeguards.addSchedulingGate(pod.getSpec());
            }
        } else if (server.isPresent()) {
            pin(pod.getSpec(), server.get());
        }
        return pod;
    }

    /** The pod waits for its server however long that is away: an eviction would only fail its run. */
    private static void pin(PodSpec pod, String server) {
        Map<String, String> selector = new TreeMap<>(pod.getNodeSelector());
        selector.put(HOST_NAME, server);
        pod.setNodeSelector(selector);
        List<Toleration> tolerations = new ArrayList<>(pod.getTolerations());
        for (String taint : ABSENCES) {
            tolerations
                    .add(new TolerationBuilder().withKey(taint).withOperator("Exists").withEffect("NoExecute").build());
        }
        pod.setTolerations(tolerations);
    }
}
