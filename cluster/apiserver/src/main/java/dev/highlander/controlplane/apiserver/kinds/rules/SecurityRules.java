package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Validates the security contexts of pods and containers. */
final class SecurityRules {
    private static final List<String> PROFILE_TYPES = List.of("Localhost", "RuntimeDefault", "Unconfined");
    private static final List<String> FS_GROUP_POLICIES = List.of("OnRootMismatch", "Always");

    private static final int MAX_SYSCTL = 253;
    private static final Pattern SYSCTL = Pattern
            .compile("^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$");

    private SecurityRules() {}

    static void container(ObjectNode context, FieldPath path, Problems problems) {
        Check.identity(context, "runAsUser", path, problems);
        Check.identity(context, "runAsGroup", path, problems);
        Check.oneOfIfGiven(context, "procMount", path, problems, List.of("Default", "Unmasked"));
        if (Tree.has(context, "allowPrivilegeEscalation") && !Tree.flag(context, "allowPrivilegeEscalation")) {
            if (Tree.flag(context, "privileged")) {
                problems.invalid(path, context,
                        "cannot set `allowPrivilegeEscalation` to false and `privileged` to true");
            }
            for (JsonNode capability : Tree.list(Tree.view(context, "capabilities"), "add")) {
                if (capability.asText().equals("CAP_SYS_ADMIN")) {
                    problems.invalid(path, context,
                            "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN");
                }
            }
        }
        profiles(context, path, problems);
    }

    static void pod(ObjectNode spec, boolean template, FieldPath path, Problems problems) {
        hostNetwork(spec, template, path.field("containers"), problems);
        if (!spec.path("hostUsers").asBoolean(true)) {
            for (String field : List.of("hostNetwork", "hostPID", "hostIPC")) {
                Check.absent(spec, field, path, problems, "when `hostUsers` is false");
            }
        }
        ObjectNode context = Tree.object(spec, "securityContext");
        if (context == null) {
            return;
        }
        FieldPath here = path.field("securityContext");
        Check.identity(context, "fsGroup", here, problems);
        Check.identity(context, "runAsUser", here, problems);
        Check.identity(context, "runAsGroup", here, problems);
        ArrayNode groups = Tree.list(context, "supplementalGroups");
        for (int i = 0; i < groups.size(); i++) {
            if (groups.get(i).longValue() < 0 || groups.get(i).longValue() > Integer.MAX_VALUE) {
                problems.invalid(here.field("supplementalGroups").index(i), groups.get(i),
                        "must be between 0 and 2147483647, inclusive");
            }
        }
        if (Tree.flag(spec, "shareProcessNamespace") && Tree.flag(spec, "hostPID")) {
            problems.invalid(here.field("shareProcessNamespace"), spec.get("shareProcessNamespace"),
                    "ShareProcessNamespace and HostPID cannot both be enabled");
        }
        sysctls(spec, Tree.list(context, "sysctls"), here.field("sysctls"), problems);
        Check.oneOfIfGiven(context, "fsGroupChangePolicy", here, problems, FS_GROUP_POLICIES);
        Check.oneOfIfGiven(context, "supplementalGroupsPolicy", here, problems, List.of("Merge", "Strict"));
        Check.oneOfIfGiven(context, "seLinuxChangePolicy", here, problems, List.of("Recursive"));
        profiles(context, here, problems);
    }

    /** An unmasked /proc needs a user namespace, and block devices rule one out. */
    static void userNamespace(JsonNode container, ObjectNode spec, FieldPath path, Problems problems) {
        if (!spec.path("hostUsers").asBoolean(true)) {
            Check.absent(container, "volumeDevices", path, problems, "when `hostUsers` is false");
        } else if (Tree.text(container.path("securityContext"), "procMount").equals("Unmasked")) {
            problems.invalid(path.field("securityContext").field("procMount"), "Unmasked",
                    "`hostUsers` must be false to use `Unmasked`");
        }
    }

    /** With {@code hostNetwork}, each hostPort must equal its containerPort. */
    private static void hostNetwork(ObjectNode spec, boolean template, FieldPath path, Problems problems) {
        if (!Tree.flag(spec, "hostNetwork")) {
            return;
        }
        ArrayNode containers = Tree.list(spec, "containers");
        for (int i = 0; i < containers.size(); i++) {
            ArrayNode ports = Tree.list(containers.get(i), "ports");
            for (int p = 0; p < ports.size(); p++) {
                long host = Tree.number(ports.get(p), "hostPort");
                boolean unset = template && host == 0;
                if (!unset && host != Tree.number(ports.get(p), "containerPort")) {
                    problems.invalid(path.index(i).field("ports").index(p).field("containerPort"),
                            ports.get(p).path("containerPort"), "must match `hostPort` when `hostNetwork` is true");
                }
            }
        }
    }

    private static void profiles(ObjectNode context, FieldPath path, Problems problems) {
        if (context.get("seccompProfile") instanceof ObjectNode profile) {
            seccompProfile(profile, path.field("seccompProfile"), problems);
        }
        if (context.get("appArmorProfile") instanceof ObjectNode profile) {
            appArmorProfile(profile, path.field("appArmorProfile"), problems);
        }
    }

    /** Its {@code localhostProfile} is a relative path, and is checked even if the type is invalid. */
    private static void seccompProfile(ObjectNode profile, FieldPath path, Problems problems) {
        Check.oneOf(profile, "type", path, problems, PROFILE_TYPES);
        String file = Tree.text(profile, "localhostProfile");
        FieldPath here = path.field("localhostProfile");
        if (!Tree.text(profile, "type").equals("Localhost")) {
            if (Tree.has(profile, "localhostProfile")) {
                problems.invalid(here, file, "can only be set when seccomp type is Localhost");
            }
        } else if (!profile.has("localhostProfile")) {
            problems.required(here, "must be set when seccomp type is Localhost");
        } else {
            VolumeRules.descending(file, here, problems);
        }
    }

    /** Its {@code localhostProfile} is a name, and is checked only if the type is valid. */
    private static void appArmorProfile(ObjectNode profile, FieldPath path, Problems problems) {
        if (!Check.oneOf(profile, "type", path, problems, PROFILE_TYPES)) {
            return;
        }
        String name = Tree.text(profile, "localhostProfile");
        FieldPath here = path.field("localhostProfile");
        if (!Tree.text(profile, "type").equals("Localhost")) {
            if (Tree.has(profile, "localhostProfile")) {
                problems.invalid(here, name, "can only be set when AppArmor type is Localhost");
            }
        } else if (name.isEmpty()) {
            problems.required(here, "must be set when AppArmor type is Localhost");
        } else if (!name.equals(name.strip())) {
            problems.invalid(here, name, "must not be padded with whitespace");
        }
    }

    private static void sysctls(ObjectNode spec, ArrayNode sysctls, FieldPath path, Problems problems) {
        List<String> names = new ArrayList<>(sysctls.size());
        for (int i = 0; i < sysctls.size(); i++) {
            String name = Tree.text(sysctls.get(i), "name");
            FieldPath here = path.index(i);
            if (!Check.required(sysctls.get(i), "name", here, problems)) {
                continue;
            }
            if (name.length() > MAX_SYSCTL || !SYSCTL.matcher(name).matches()) {
                problems.invalid(here.field("name"), name,
                        "must have at most " + MAX_SYSCTL + " characters and match regex " + SYSCTL);
            } else if (names.contains(name)) {
                problems.duplicate(here.field("name"), sysctls.get(i).path("name"));
            }
            String dotted = name.replace('/', '.');
            Check.invalidIf(Tree.flag(spec, "hostNetwork") && dotted.startsWith("net."), sysctls.get(i), "name", here,
                    problems,
                    "may not be specified when 'hostNetwork' is true");
            Check.invalidIf(Tree.flag(spec, "hostIPC") && dotted.matches("kernel\\.(sem|shm.*|msg.*)|fs\\.mqueue\\..*"),
                    sysctls.get(i), "name", here, problems, "may not be specified when 'hostIPC' is true");
            names.add(name);
        }
    }
}
