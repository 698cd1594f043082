package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** The in-place mutations that admission plugins make to new Nodes, PersistentVolumes and claims. */
public final class ObjectAdmission {
    private static final String NOT_READY = "node.kubernetes.io/not-ready";

    private ObjectAdmission() {}

    /** Adds the not-ready taint, so that no pods are scheduled until the node reports that it is ready. */
    public static void node(ObjectNode node) {
        ObjectNode spec = Tree.make(node, "spec");
        for (JsonNode taint : Tree.list(spec, "taints")) {
            if (Tree.text(taint, "key").equals(NOT_READY) && Tree.text(taint, "effect").equals("NoSchedule")) {
                return;
            }
        }
        array(spec, "taints").addObject().put("key", NOT_READY).put("effect", "NoSchedule");
    }

    /** Adds the finalizer that protects a bound volume from deletion. */
    public static void persistentVolume(ObjectNode volume) {
        finalizer(volume, "kubernetes.io/pv-protection");
    }

    /** Adds the finalizer that protects a claim from deletion while a pod uses it. */
    public static void persistentVolumeClaim(ObjectNode claim) {
        finalizer(claim, "kubernetes.io/pvc-protection");
    }

    /** Sets the default StorageClass if {@code storageClassName} is unset. An empty string counts as set. */
    public static void defaultStorageClass(ObjectNode claim, String defaultClass) {
        ObjectNode spec = Tree.make(claim, "spec");
        if (!Tree.has(spec, "storageClassName")) {
            spec.put("storageClassName", defaultClass);
        }
    }

    private static void finalizer(ObjectNode object, String finalizer) {
        ArrayNode finalizers = array(Tree.make(object, "metadata"), "finalizers");
        for (JsonNode known : finalizers) {
            if (known.asText().equals(finalizer)) {
                return;
            }
        }
        finalizers.add(finalizer);
    }

    private static ArrayNode array(ObjectNode object, String field) {
        return object.get(field) instanceof ArrayNode found ? found : object.putArray(field);
    }
}
