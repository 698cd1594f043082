package dev.highlander.controlplane.apiserver.admission.podsecurity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.podsecurity.Standard.Level;
import dev.highlander.controlplane.apiserver.kinds.rules.Tree;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.FieldProblem;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The Pod Security Standards that a namespace's labels select.
 *
 * @param enforce pods that violate it are rejected
 * @param audit violations are logged
 * @param warn violations are returned as warnings
 * @param problems the errors in malformed labels
 */
record NamespacePolicy(Standard enforce, Standard audit, Standard warn, List<FieldProblem> problems) {
    private static final String PREFIX = "pod-security.kubernetes.io/";
    private static final Pattern VERSION = Pattern.compile("v1\\.(0|[1-9]\\d{0,8})");

    static NamespacePolicy of(@Nullable JsonNode namespace) {
        ObjectNode labels = Tree.view(Tree.view(namespace, "metadata"), "labels");
        Problems problems = new Problems();
        // Fail closed: a mistyped level is enforced as restricted.
        Standard enforce = read(labels, "enforce", Level.RESTRICTED, problems);
        Standard audit = read(labels, "audit", Level.PRIVILEGED, problems);
        Standard warn = read(labels, "warn", Level.PRIVILEGED, problems);
        if (!labels.has(PREFIX + "warn") && enforce.level() != Level.PRIVILEGED) {
            warn = new Standard(enforce.level(), labels.has(PREFIX + "warn-version") ? warn.minor() : enforce.minor());
        }
        return new NamespacePolicy(enforce, audit, warn, problems.all());
    }

    private static Standard read(ObjectNode labels, String mode, Level ifMalformed, Problems problems) {
        String key = PREFIX + mode;
        String name = labels.path(key).asText("privileged");
        Level level = Arrays.stream(Level.values()).filter(known -> known.label().equals(name)).findFirst()
                .orElse(null);
        if (level == null) {
            problems.invalid(path(key), name, "must be one of privileged, baseline, restricted");
        }
        String version = labels.path(key + "-version").asText("latest");
        Matcher minor = VERSION.matcher(version);
        boolean pinned = minor.matches();
        if (!pinned && !version.equals("latest")) {
            problems.invalid(path(key + "-version"), version, "must be \"latest\" or \"v1.x\"");
        }
        return new Standard(level == null ? ifMalformed : level,
                pinned ? Integer.parseInt(minor.group(1)) : Standard.LATEST);
    }

    private static FieldPath path(String label) {
        return FieldPath.of("metadata", "labels").key(label);
    }
}
