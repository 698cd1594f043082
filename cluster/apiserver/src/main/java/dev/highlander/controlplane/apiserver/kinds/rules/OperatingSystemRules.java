package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Validates the pod security settings that are specific to Linux or Windows. */
final class OperatingSystemRules {
    private static final List<String> LINUX_IN_SPEC = List.of("hostUsers", "hostPID", "hostIPC",
            "shareProcessNamespace", "resources");
    private static final List<String> LINUX_IN_CONTEXT = List.of("appArmorProfile", "seLinuxOptions", "seccompProfile",
            "fsGroup", "fsGroupChangePolicy", "sysctls", "runAsUser", "runAsGroup", "supplementalGroups",
            "capabilities",
            "readOnlyRootFilesystem", "privileged", "allowPrivilegeEscalation", "procMount", "supplementalGroupsPolicy",
            "seLinuxChangePolicy");
    private static final Pattern WINDOWS_USER = Pattern.compile(
            "(?:[^\\\\\\p{Cntrl}]{1,255}\\\\)?(?![. ]+$)[^\"/\\\\:;|=,+*?<>@\\[\\]\\p{Cntrl}]{1,104}");
    private static final String NOT_ON_WINDOWS = "cannot be set for a windows pod";

    private OperatingSystemRules() {}

    static void check(ObjectNode spec, FieldPath path, Problems problems) {
        String system = Tree.text(Tree.view(spec, "os"), "name");
        if (system.equals("windows")) {
            LINUX_IN_SPEC.forEach(field -> Check.absent(spec, field, path, problems, NOT_ON_WINDOWS));
        }
        context(spec, system, path, problems);
        JsonNode ofPod = hostProcess(spec);
        ContainerRules.each(spec, path, (container, here) -> {
            context(container, system, here, problems);
            JsonNode own = hostProcess(container);
            if (own.isBoolean() && ofPod.isBoolean() && !own.equals(ofPod)) {
                problems.invalid(here.field("securityContext").field("windowsOptions").field("hostProcess"), own,
                        "pod hostProcess value must be identical if both are specified, was " + ofPod);
            }
        });
        Predicate<JsonNode> onHost = container -> hostProcess(container).asBoolean(ofPod.asBoolean());
        if (ContainerRules.all(spec).anyMatch(onHost)) {
            if (!ContainerRules.all(spec).allMatch(onHost)) {
                problems.invalid(path, "",
                        "If pod contains any hostProcess containers then all containers must be HostProcess containers");
            }
            Check.invalidIf(!Tree.flag(spec, "hostNetwork"), spec, "hostNetwork", path, problems,
                    "hostNetwork must be true if pod contains any hostProcess containers");
        }
    }

    private static JsonNode hostProcess(JsonNode owner) {
        return owner.path("securityContext").path("windowsOptions").path("hostProcess");
    }

    private static void context(JsonNode owner, String system, FieldPath parent, Problems problems) {
        ObjectNode context = Tree.view(owner, "securityContext");
        FieldPath path = parent.field("securityContext");
        if (system.equals("windows")) {
            LINUX_IN_CONTEXT.forEach(field -> Check.absent(context, field, path, problems, NOT_ON_WINDOWS));
        } else if (system.equals("linux")) {
            Check.absent(context, "windowsOptions", path, problems, "windows options cannot be set for a linux pod");
        }
        if (context.get("windowsOptions") instanceof ObjectNode options) {
            FieldPath here = path.field("windowsOptions");
            Check.formatIfPresent(options, "gmsaCredentialSpecName", here, problems, NameFormats::dnsSubdomain);
            Check.invalidIf(options.path("gmsaCredentialSpec").asText("-").isEmpty(), options, "gmsaCredentialSpec",
                    here,
                    problems, "gmsaCredentialSpec cannot be an empty string");
            Check.invalidIf(
                    options.has("runAsUserName")
                            && !WINDOWS_USER.matcher(Tree.text(options, "runAsUserName")).matches(),
                    options, "runAsUserName", here, problems,
                    "must be a Windows user name, as in USER or DOMAIN\\USER");
        }
    }
}
