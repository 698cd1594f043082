package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Refusal;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Sysctl;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The kernel parameters that a pod asks for. As on a kubelet with default settings, only those that affect no other pod are allowed. */
final class Sysctls {
    private static final Set<String> SAFE = Set.of("kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range",
            "net.ipv4.tcp_syncookies", "net.ipv4.ping_group_range", "net.ipv4.ip_unprivileged_port_start",
            "net.ipv4.ip_local_reserved_ports", "net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_fin_timeout",
            "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes", "net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem");

    private Sysctls() {}

    /** The values by name, with dots as separators. */
    static Map<String, String> of(Pod pod) {
        Map<String, String> values = new TreeMap<>();
        PodSecurityContext context = pod.getSpec().getSecurityContext();
        if (context != null && context.getSysctls() != null) {
            for (Sysctl sysctl : context.getSysctls()) {
                // No safe name has a dot within one of its parts.
                values.put(sysctl.getName().replace('/', '.'), sysctl.getValue());
            }
        }
        return values;
    }

    static Optional<Refusal> refusal(Pod pod) {
        for (String name : of(pod).keySet()) {
            boolean network = name.startsWith("net.");
            Boolean shared = network ? pod.getSpec().getHostNetwork() : pod.getSpec().getHostIPC();
            if (!SAFE.contains(name)) {
                return forbidden(name, "not allowlisted");
            }
            if (Boolean.TRUE.equals(shared)) {
                return forbidden(name, "not allowed with host " + (network ? "net" : "ipc") + " enabled");
            }
        }
        return Optional.empty();
    }

    private static Optional<Refusal> forbidden(String name, String why) {
        return Optional
                .of(new Refusal("SysctlForbidden", "Pod was rejected: forbidden sysctl: \"" + name + "\" " + why));
    }
}
