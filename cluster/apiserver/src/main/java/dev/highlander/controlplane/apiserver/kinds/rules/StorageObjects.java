package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Create and update rules for PersistentVolumes, claims, StorageClasses, VolumeAttachments and the CSI kinds. */
final class StorageObjects {
    private static final FieldPath SPEC = FieldPath.of("spec");

    private StorageObjects() {}

    static void claimCreated(ObjectNode claim) {
        claim.putObject("status").put("phase", "Pending");
        ObjectNode spec = Tree.make(claim, "spec");
        String source = spec.at("/dataSource/apiGroup").asText() + "/" + spec.at("/dataSource/kind").asText();
        if (!spec.has("dataSourceRef")
                && !source.matches("/PersistentVolumeClaim|snapshot.storage.k8s.io/VolumeSnapshot")) {
            // As in Kubernetes, dataSource silently drops all other kinds.
            spec.remove("dataSource");
        }
        mirrorDataSource(spec);
    }

    static void claimUpdated(ObjectNode updated, ObjectNode old) {
        if (old.path("spec").has("dataSource") && old.path("spec").has("dataSourceRef")) {
            mirrorDataSource(Tree.make(updated, "spec"));
        }
    }

    private static void mirrorDataSource(ObjectNode spec) {
        if (spec.has("dataSource")) {
            spec.putIfAbsent("dataSourceRef", spec.path("dataSource").deepCopy());
        } else if (spec.has("dataSourceRef") && !spec.path("dataSourceRef").has("namespace")) {
            spec.set("dataSource", spec.path("dataSourceRef").deepCopy());
        }
    }

    static void claim(ObjectNode claim, Problems problems) {
        StorageRules.claimSpec(Tree.view(claim, "spec"), SPEC, problems);
    }

    /**
     * A claim's spec is mostly immutable. A bound claim can be resized, and its volume and class can each be set once.
     */
    static void claimChange(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode now = Tree.view(updated, "spec");
        ObjectNode before = Tree.view(old, "spec");
        boolean bound = Tree.text(Tree.view(old, "status"), "phase").equals("Bound");
        boolean same = true;
        for (String field : Tree.names(now, before)) {
            same &= Tree.same(now.get(field), before.get(field)) || switch (field) {
                case "volumeName", "storageClassName" -> !Tree.has(before, field);
                case "resources" -> bound && Tree.same(now.path(field).get("limits"), before.path(field).get("limits"));
                case "volumeAttributesClassName" -> bound;
                default -> false;
            };
        }
        if (!same) {
            problems.forbidden(SPEC, "spec is immutable after creation except resources.requests and "
                    + "volumeAttributesClassName for bound claims");
        }
        Quantity size = Quantity.parse(now.at("/resources/requests/storage").asText("0"));
        if (size.compareTo(Quantity.parse(before.at("/resources/requests/storage").asText("0"))) < 0
                && size.compareTo(Quantity.parse(old.at("/status/capacity/storage").asText("0"))) <= 0) {
            problems.forbidden(FieldPath.of("spec", "resources", "requests", "storage"),
                    "field can not be less than status.capacity");
        }
        Check.unchanged(now, before, "volumeMode", FieldPath.ROOT, problems);
    }

    static void volumeCreated(ObjectNode volume) {
        ObjectNode status = volume.putObject("status").put("phase", "Pending");
        String created = Tree.text(Tree.view(volume, "metadata"), "creationTimestamp");
        if (!created.isEmpty()) {
            status.put("lastPhaseTransitionTime", created);
        }
    }

    static void volume(ObjectNode volume, Problems problems) {
        StorageRules.volumeSpec(Tree.view(volume, "spec"), SPEC, problems);
    }

    static void volumeChange(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode now = Tree.view(updated, "spec");
        ObjectNode before = Tree.view(old, "spec");
        for (String source : StorageRules.VOLUME_SOURCES) {
            if (!Tree.same(now.get(source), before.get(source))) {
                problems.forbidden(SPEC.field("persistentvolumesource"),
                        "spec.persistentvolumesource is immutable after creation");
                break;
            }
        }
        Check.unchanged(now, before, "volumeMode", FieldPath.ROOT, problems);
        if (before.has("nodeAffinity")) {
            Check.unchanged(now, before, "nodeAffinity", FieldPath.ROOT, problems);
        }
    }

    static void storageClass(ObjectNode storageClass, Problems problems) {
        if (Check.required(storageClass, "provisioner", FieldPath.ROOT, problems)) {
            Check.format(Tree.text(storageClass, "provisioner").toLowerCase(Locale.ROOT), FieldPath.of("provisioner"),
                    problems, NameFormats::qualifiedName);
        }
        Check.oneOfIfGiven(storageClass, "reclaimPolicy", FieldPath.ROOT, problems, List.of("Delete", "Retain"));
        Check.oneOfIfGiven(storageClass, "volumeBindingMode", FieldPath.ROOT, problems,
                List.of("Immediate", "WaitForFirstConsumer"));
        Check.invalidIf(storageClass.path("parameters").has(""), storageClass, "parameters", FieldPath.ROOT, problems,
                "a key can not be empty");
        Set<JsonNode> terms = new HashSet<>();
        Check.each(storageClass, "allowedTopologies", FieldPath.ROOT, (term, path) -> {
            if (!terms.add(term)) {
                problems.duplicate(path.field("matchLabelExpressions"), term);
            }
            Set<String> keys = new HashSet<>();
            Check.each(term, "matchLabelExpressions", path, (expression, at) -> {
                Check.notEmpty(expression, "values", at, problems);
                Check.distinct(expression, "values", at, problems);
                Check.format(Tree.text(expression, "key"), at.field("key"), problems, NameFormats::qualifiedName);
                if (!keys.add(Tree.text(expression, "key"))) {
                    problems.duplicate(at.field("key"), expression.path("key"));
                }
            });
        });
    }

    static void storageClassChange(ObjectNode updated, ObjectNode old, Problems problems) {
        for (String field : List.of("parameters", "provisioner", "reclaimPolicy")) {
            if (!Tree.same(updated.get(field), old.get(field))) {
                problems.forbidden(FieldPath.of(field), "updates to " + field + " are forbidden.");
            }
        }
        Check.unchanged(updated, old, "volumeBindingMode", FieldPath.ROOT, problems);
    }

    static void driver(ObjectNode driver, Problems problems) {
        ObjectNode spec = Tree.view(driver, "spec");
        Check.oneOfIfGiven(spec, "fsGroupPolicy", SPEC, problems, List.of("ReadWriteOnceWithFSType", "File", "None"));
        for (JsonNode mode : Tree.list(spec, "volumeLifecycleModes")) {
            if (!mode.asText().matches("Persistent|Ephemeral")) {
                problems.notSupported(SPEC.field("volumeLifecycleModes"), mode, List.of("Persistent", "Ephemeral"));
            }
        }
        Set<String> audiences = new HashSet<>();
        Check.each(spec, "tokenRequests", SPEC, (request, path) -> {
            if (!audiences.add(Tree.text(request, "audience"))) {
                problems.duplicate(path.field("audience"), request.path("audience"));
            }
            Check.within(request, "expirationSeconds", 600, 1L << 32, path, problems);
        });
    }

    static void driverChange(ObjectNode updated, ObjectNode old, Problems problems) {
        for (String field : List.of("attachRequired", "volumeLifecycleModes")) {
            Check.unchanged(Tree.view(updated, "spec"), Tree.view(old, "spec"), field, SPEC, problems);
        }
    }

    static void csiNode(ObjectNode node, Problems problems) {
        Set<String> names = new HashSet<>();
        Check.each(node.path("spec"), "drivers", SPEC, (driver, path) -> {
            DiskRules.driverName(driver, "name", path, problems);
            Check.required(driver, "nodeID", path, problems);
            Check.invalidIf(Tree.text(driver, "nodeID").length() > 256, driver, "nodeID", path, problems,
                    "must be 256 characters or less");
            Check.notNegative(driver.path("allocatable"), "count", path.field("allocatable"), problems);
            if (!names.add(Tree.text(driver, "name"))) {
                problems.duplicate(path.field("name"), driver.path("name"));
            }
            Set<JsonNode> keys = new HashSet<>();
            for (JsonNode key : Tree.list(driver, "topologyKeys")) {
                Check.format(key.asText(), path, problems, NameFormats::qualifiedName);
                if (!keys.add(key)) {
                    problems.duplicate(path, key);
                }
            }
        });
    }

    static void csiNodeChange(ObjectNode updated, ObjectNode old, Problems problems) {
        for (JsonNode before : old.at("/spec/drivers")) {
            for (JsonNode now : updated.at("/spec/drivers")) {
                if (now.path("name").equals(before.path("name")) && !now.equals(before)) {
                    problems.invalid(FieldPath.of("CSINodeDriver"), now, "field is immutable");
                }
            }
        }
    }

    static void capacity(ObjectNode capacity, Problems problems) {
        SelectorRules.labelSelector(Tree.view(capacity, "nodeTopology"), FieldPath.of("nodeTopology"), problems);
        Check.format(Tree.text(capacity, "storageClassName"), FieldPath.of("storageClassName"), problems,
                NameFormats::dnsSubdomain);
        if (capacity.has("capacity")) {
            ResourceRules.amount("storage", capacity.path("capacity"), FieldPath.of("capacity"), problems);
        }
    }

    static void capacityChange(ObjectNode updated, ObjectNode old, Problems problems) {
        Check.unchanged(updated, old, "nodeTopology", FieldPath.ROOT, problems);
        Check.unchanged(updated, old, "storageClassName", FieldPath.ROOT, problems);
    }

    static void attachment(ObjectNode attachment, Problems problems) {
        ObjectNode spec = Tree.view(attachment, "spec");
        DiskRules.driverName(spec, "attacher", SPEC, problems);
        Check.formatIfGiven(spec.path("source"), "persistentVolumeName", SPEC.field("source"), problems,
                NameFormats::dnsSubdomain);
        Check.format(spec, "nodeName", SPEC, problems, NameFormats::dnsSubdomain);
        ObjectNode source = Tree.view(spec, "source");
        boolean inline = Tree.has(source, "inlineVolumeSpec");
        boolean named = !Tree.text(source, "persistentVolumeName").isEmpty();
        if (!inline && !named) {
            problems.required(SPEC.field("source"),
                    "must specify exactly one of inlineVolumeSpec and persistentVolumeName");
        } else if (inline && named) {
            problems.forbidden(SPEC.field("source"),
                    "must specify exactly one of inlineVolumeSpec and persistentVolumeName");
        }
    }

    static void attachmentChange(ObjectNode updated, ObjectNode old, Problems problems) {
        if (!Tree.same(updated.get("spec"), old.get("spec"))) {
            problems.invalid(SPEC, updated.path("spec"), "field is immutable");
        }
    }
}
