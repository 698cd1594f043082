package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Fields that an informer does not read at all: what is not read costs neither time nor memory, and a view of a large cluster is mostly
 * fields that its owner never looks at. Informers with equal omissions share their objects.
 *
 * @param fields names of JSON fields by the model class in which they stand
 */
public record Omissions(Map<Class<?>, Set<String>> fields) {
    /** Nothing but {@code managedFields}, which are never read: an update that leaves them out does not change them. */
    public static final Omissions NONE = new Omissions(Map.of(ObjectMeta.class, Set.of("managedFields")));

    /** Of pods, what only their node needs, and what those who place them, own them or lead traffic to them never look at. */
    public static final Omissions POD_COMMANDS = NONE
            .and(PodSpec.class, "dnsConfig", "dnsPolicy", "enableServiceLinks", "ephemeralContainers", "hostAliases",
                    "imagePullSecrets", "securityContext")
            .and(Container.class, "args", "command", "env", "envFrom", "imagePullPolicy", "lifecycle", "livenessProbe",
                    "readinessProbe", "securityContext", "startupProbe", "terminationMessagePath",
                    "terminationMessagePolicy", "volumeDevices", "volumeMounts", "workingDir");

    /** Copies the fields. */
    public Omissions {
        fields = Map.copyOf(fields);
    }

    /** These, and further fields of a model class. */
    public Omissions and(Class<?> type, String... names) {
        Set<String> all = new HashSet<>(fields.getOrDefault(type, Set.of()));
        all.addAll(Set.of(names));
        Map<Class<?>, Set<String>> more = new HashMap<>(fields);
        more.put(type, Set.copyOf(all));
        return new Omissions(more);
    }
}
