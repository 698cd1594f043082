package dev.highlander.controlplane.node.env;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.Optional;

/** Looks up the objects that pods reference. API errors are thrown as the client's exceptions. */
public interface References {
    /** The config map of that name; empty when there is none. */
    Optional<ConfigMap> configMap(String namespace, String name);

    /** The secret of that name; empty when there is none. */
    Optional<Secret> secret(String namespace, String name);

    /** The PersistentVolumeClaim of that name; empty when there is none. */
    Optional<PersistentVolumeClaim> claim(String namespace, String name);

    /** The persistent volume of that name; empty when there is none. */
    Optional<PersistentVolume> volume(String name);

    /** The node of that name; empty when there is none. */
    Optional<Node> node(String name);
}
