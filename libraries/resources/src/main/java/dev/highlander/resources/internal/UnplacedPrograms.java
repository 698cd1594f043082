package dev.highlander.resources.internal;

import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.Workload;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;

/** Among several servers, a host program must say where it runs, because another server may lack its files. */
public final class UnplacedPrograms {
    public static final Refusal REFUSAL = new Refusal("server", "nothing",
            "but among several servers a host program must say where it runs; add `server: NAME` if it belongs to one"
                    + " machine, or `failover: true`");

    private UnplacedPrograms() {}

    /** Whether it is a host program that may start on any server, and does not fail over. */
    public static boolean isUnplaced(Workload workload) {
        if (workload.spec().isEmpty()) {
            return false;
        }
        PodTemplate program = workload.spec().get().template();
        if (!program.isPlainProcess() || program.failsOver() || program.server().isPresent()) {
            return false;
        }
        PodSpec pod = program.template().map(PodTemplateSpec::getSpec).orElseGet(PodSpec::new);
        return program.nodeSelector().isEmpty() && program.affinity().isEmpty() && pod.getNodeSelector().isEmpty()
                && pod.getAffinity() == null && pod.getNodeName() == null;
    }
}
