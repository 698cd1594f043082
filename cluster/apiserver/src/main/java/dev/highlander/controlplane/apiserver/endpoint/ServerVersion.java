package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.controlplane.apiserver.json.Json;
import java.util.Locale;

/**
 * The {@code /version} document, with the emulated Kubernetes version and Highlander's own.
 *
 * @param highlander the version of Highlander
 */
record ServerVersion(String highlander) {
    private static final String MINOR = Integer.toString(KubernetesVersion.MINOR);

    ObjectNode document() {
        String runtime = "java" + Runtime.version().feature();
        return Json.object()
                .put("major", "1")
                .put("minor", MINOR)
                .put("emulationMajor", "1")
                .put("emulationMinor", MINOR)
                .put("minCompatibilityMajor", "1")
                .put("minCompatibilityMinor", Integer.toString(KubernetesVersion.MINOR - 1))
                .put("gitVersion", KubernetesVersion.gitVersion(highlander))
                .put("gitCommit", "")
                .put("gitTreeState", "")
                .put("buildDate", "1970-01-01T00:00:00Z")
                .put("goVersion", runtime)
                .put("compiler", "javac")
                .put("platform", System.getProperty("os.name", "").toLowerCase(Locale.ROOT) + "/"
                        + System.getProperty("os.arch", ""));
    }
}
