package dev.highlander.app.connect.registry;

import com.google.cloud.tools.jib.api.ImageReference;
import dev.highlander.app.cli.UserError;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How registries are reached. A registry is named by its host and port, as in an image's name.
 *
 * @param allowed the only registries whose images are read; all if absent
 * @param credentialFiles in the format of Docker's {@code config.json}; the first with an entry counts, and a missing one is skipped
 * @param caFiles trusted in addition to Java's trust store
 * @param certificateFolder laid out as {@code /etc/docker/certs.d}
 * @param mirrors by registry, what is asked in its place: a host, and optionally a path
 * @param plainHttp the registries that may be asked without TLS, as those on loopback are
 * @param proxies for a scheme that has none, Java's system properties apply
 */
public record RegistrySettings(Optional<Set<String>> allowed, List<Path> credentialFiles, List<Path> caFiles,
        Optional<Path> certificateFolder, Map<String, String> mirrors, Set<String> plainHttp, Proxies proxies) {
    /** Without proxy variables. */
    public RegistrySettings(Optional<Set<String>> allowed, List<Path> credentialFiles, List<Path> caFiles,
            Optional<Path> certificateFolder, Map<String, String> mirrors, Set<String> plainHttp) {
        this(allowed, credentialFiles, caFiles, certificateFolder, mirrors, plainHttp, Proxies.NONE);
    }

    /**
     * Reads mirrors that are written as {@code REGISTRY=MIRROR}.
     *
     * @param setting its name, for the error
     */
    public static Map<String, String> mirrors(String setting, List<String> texts) {
        Map<String, String> mirrors = new HashMap<>();
        for (String text : texts) {
            String[] parts = text.replaceFirst("=https?://", "=").replaceFirst("/+$", "").split("=", 2);
            if (parts.length != 2 || !ImageReference.isValidRegistry(parts[0])
                    || !parts[1].matches("[-A-Za-z0-9.]+(:[0-9]{1,5})?(/[-a-z0-9._]+)*")) {
                throw new UserError(setting + ": found `" + text.replaceFirst("[^=/]*@", "***@")
                        + "`, expected one such as docker.io=mirror.example:5000/hub");
            }
            mirrors.put(parts[0], parts[1]);
        }
        return mirrors;
    }
}
