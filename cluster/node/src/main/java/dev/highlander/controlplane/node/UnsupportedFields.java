package dev.highlander.controlplane.node;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the fields of a pod that the API server stores but the node does not implement. Pure. */
final class UnsupportedFields {
    /** The fields that no runtime implements, by the name of the field that holds them. All kinds of containers count as "containers". */
    private static final Map<String, Set<String>> EVERYWHERE = Map.of(
            "spec", Set.of("hostUsers", "hostnameOverride", "os", "resourceClaims", "runtimeClassName"),
            "containers", Set.of("restartPolicy", "restartPolicyRules", "volumeDevices"),
            "resizePolicy", Set.of("restartPolicy"),
            "resources", Set.of("claims"),
            "lifecycle", Set.of("stopSignal"),
            "valueFrom", Set.of("fileKeyRef"),
            "volumeMounts", Set.of("mountPropagation", "recursiveReadOnly"),
            "securityContext",
            Set.of("appArmorProfile", "fsGroupChangePolicy", "procMount", "seLinuxChangePolicy", "seLinuxOptions",
                    "seccompProfile", "supplementalGroupsPolicy", "windowsOptions"),
            "sources", Set.of("clusterTrustBundle", "podCertificate"),
            "volumes",
            Set.of("awsElasticBlockStore", "azureDisk", "azureFile", "cephfs", "cinder", "csi", "fc", "flexVolume",
                    "flocker", "gcePersistentDisk", "gitRepo", "glusterfs", "image", "iscsi", "nfs",
                    "photonPersistentDisk", "portworxVolume", "quobyte", "rbd", "scaleIO", "storageos",
                    "vsphereVolume"));
    private static final Map<String, Set<String>> WITHOUT_DOCKER = Map.of("securityContext",
            Set.of("privileged", "sysctls"), "capabilities", Set.of("add"));
    /** The values that ask for no more than the node does anyway. */
    private static final Set<String> SATISFIED = Set.of("hostUsers=true", "os=linux", "restartPolicy=NotRequired",
            "mountPropagation=None", "recursiveReadOnly=Disabled", "recursiveReadOnly=IfPossible",
            "appArmorProfile=RuntimeDefault", "seccompProfile=RuntimeDefault", "fsGroupChangePolicy=Always",
            "procMount=Default", "supplementalGroupsPolicy=Merge", "privileged=false");

    private final boolean docker;
    private final List<String> paths = new ArrayList<>();

    private UnsupportedFields(boolean docker) {
        this.docker = docker;
    }

    /** Returns their paths, such as {@code spec.containers[0].lifecycle.stopSignal}. */
    static List<String> in(JsonNode spec, boolean docker) {
        UnsupportedFields found = new UnsupportedFields(docker);
        found.visit("spec", spec, "spec");
        return found.paths;
    }

    private void visit(String name, JsonNode value, String path) {
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            visit(name, value.get(i), path + "[" + i + "]");
        }
        value.forEachEntry((field, inner) -> {
            boolean sidecar = name.equals("initContainers") && field.equals("restartPolicy")
                    && inner.asText().equals("Always");
            if (sidecar || !isUnsupported(name.endsWith("Containers") ? "containers" : name, field)) {
                visit(field, inner, path + "." + field);
            } else if (!isSatisfied(field, inner)) {
                paths.add(path + "." + field);
            }
        });
    }

    private boolean isUnsupported(String parent, String field) {
        return EVERYWHERE.getOrDefault(parent, Set.of()).contains(field)
                || (!docker && WITHOUT_DOCKER.getOrDefault(parent, Set.of()).contains(field));
    }

    /** An object, such as <code>{type: RuntimeDefault}</code>, is satisfied if all of its values are. */
    private static boolean isSatisfied(String field, JsonNode value) {
        return value.isContainerNode()
                ? value.valueStream().allMatch(inner -> isSatisfied(field, inner))
                : SATISFIED.contains(field + "=" + value.asText());
    }
}
