package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Fields that an informer skips when decoding, to save CPU and memory. In a large cluster, most cached fields would
 * otherwise go unused. Informers with equal omissions share their objects.
 *
 * @param fields JSON field names, by the model class that declares them
 */
public record Omissions(Map<Class<?>, Set<String>> fields) {
    /** Omits only {@code managedFields}. That is always safe, because an update without them leaves them unchanged. */
    public static final Omissions NONE = new Omissions(Map.of(ObjectMeta.class, Set.of("managedFields")));

    /**
     * Omits the pod fields that only the kubelet needs, and that the scheduler, workload controllers and endpoint
     * controllers never read.
     */
    public static final Omissions POD_COMMANDS = NONE
            .and(PodSpec.class, "dnsConfig", "dnsPolicy", "enableServiceLinks", "ephemeralContainers", "hostAliases",
                    "imagePullSecrets", "securityContext")
            .and(Container.class, "args", "command", "env", "envFrom", "imagePullPolicy", "lifecycle", "livenessProbe",
                    "readinessProbe", "securityContext", "startupProbe", "terminationMessagePath",
                    "terminationMessagePolicy", "volumeDevices", "volumeMounts", "workingDir");

    public Omissions {
        fields = Map.copyOf(fields);
    }

    /** Returns these omissions plus further fields of a model class. */
    public Omissions and(Class<?> type, String... names) {
        Set<String> all = new HashSet<>(fields.getOrDefault(type, Set.of()));
        all.addAll(Set.of(names));
        Map<Class<?>, Set<String>> more = new HashMap<>(fields);
        more.put(type, Set.copyOf(all));
        return new Omissions(more);
    }
}
