package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Validates the volume sources of storage systems such as iSCSI, Fibre Channel and CSI, beyond their required fields.
 */
final class DiskRules {
    private static final int MAX_LUN = 255;
    private static final Pattern ISCSI_NAME = Pattern
            .compile("iqn\\.\\d{4}-\\d{2}\\.[-.\\p{Alnum}]+:[^,;*&$|\\s]+|eui.\\p{Alnum}{16}|naa.\\p{Alnum}{32}");

    private DiskRules() {}

    static void check(String name, ObjectNode source, FieldPath path, Problems problems) {
        switch (name) {
            case "gcePersistentDisk", "awsElasticBlockStore" ->
                Check.within(source, "partition", 0, MAX_LUN, path, problems);
            case "cinder" -> {
                if (source.has("secretRef")) {
                    Check.required(source.path("secretRef"), "name", path.field("secretRef"), problems);
                }
            }
            case "rbd", "cephfs" -> Check.notEmpty(source, "monitors", path, problems);
            case "iscsi" -> iscsi(source, path, problems);
            case "fc" -> fibreChannel(source, path, problems);
            case "flocker" -> {
                if (source.isEmpty()) {
                    problems.required(path, "one of datasetName and datasetUUID is required");
                } else if (source.size() > 1) {
                    problems.invalid(path, "resource",
                            "datasetName and datasetUUID can not be specified simultaneously");
                }
                Check.invalidIf(Tree.text(source, "datasetName").contains("/"), source, "datasetName", path, problems,
                        "must not contain '/'");
            }
            case "quobyte" ->
                Check.invalidIf(!Tree.text(source, "registry").matches("|[^,]*:[^,:]*(,[^,]*:[^,:]*)*+"), source,
                        "registry", path, problems, "must be a host:port pair or multiple pairs separated by commas");
            case "azureDisk" -> {
                Check.oneOfIfGiven(source, "cachingMode", path, problems, List.of("None", "ReadOnly", "ReadWrite"));
                Check.oneOfIfGiven(source, "kind", path, problems, List.of("Dedicated", "Managed", "Shared"));
                String prefix = Tree.text(source, "kind").equals("Managed") ? "/subscriptions/" : "https://";
                if (!Tree.text(source, "diskURI").startsWith(prefix)) {
                    problems.notSupported(path.field("diskURI"), source.path("diskURI"), List.of(prefix + "..."));
                }
            }
            case "storageos" -> {
                Check.format(source, "volumeName", path, problems, NameFormats::dnsLabel);
                Check.formatIfGiven(source, "volumeNamespace", path, problems, NameFormats::dnsLabel);
            }
            case "csi" -> {
                driverName(source, "driver", path, problems);
                if (source.get("nodePublishSecretRef") instanceof ObjectNode secret) {
                    Check.required(secret, "name", path.field("nodePublishSecretRef"), problems);
                    Check.formatIfGiven(secret, "name", path, problems, NameFormats::dnsSubdomain);
                }
            }
            default -> {
                // The other sources have only required fields.
            }
        }
    }

    /** Validates a CSI driver name. */
    static void driverName(JsonNode object, String field, FieldPath path, Problems problems) {
        Check.required(object, field, path, problems);
        Check.atMostBytes(object, field, 63, path, problems);
        Check.format(Tree.text(object, field).toLowerCase(Locale.ROOT), path.field(field), problems,
                NameFormats::dnsSubdomain);
    }

    private static void iscsi(ObjectNode source, FieldPath path, Problems problems) {
        for (String field : List.of("iqn", "initiatorName")) {
            String name = Tree.text(source, field);
            boolean given = field.equals("iqn") ? !name.isEmpty() : source.has(field);
            Check.invalidIf(given && !ISCSI_NAME.matcher(name).matches(), source, field, path, problems,
                    "must be valid format starting with iqn, eui, or naa");
        }
        Check.within(source, "lun", 0, MAX_LUN, path, problems);
        if ((Tree.flag(source, "chapAuthDiscovery") || Tree.flag(source, "chapAuthSession"))
                && !source.has("secretRef")) {
            problems.required(path.field("secretRef"), "");
        }
    }

    private static void fibreChannel(ObjectNode source, FieldPath path, Problems problems) {
        boolean targets = source.has("targetWWNs");
        if (!targets && !source.has("wwids")) {
            problems.required(path.field("targetWWNs"), "must specify either targetWWNs or wwids, but not both");
        }
        Check.invalidIf(targets && source.has("wwids"), source, "targetWWNs", path, problems,
                "targetWWNs and wwids can not be specified simultaneously");
        if (targets && !source.has("lun")) {
            problems.required(path.field("lun"), "lun is required if targetWWNs is specified");
        } else if (targets) {
            Check.within(source, "lun", 0, MAX_LUN, path, problems);
        }
    }
}
