package dev.highlander.resources.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings for access to image registries. If a guarded workload has no command, the controller reads its image's
 * entry point from the registry.
 *
 * @param allowed the only registries whose images it reads
 * @param authFile credentials, in the format of Docker's {@code config.json}
 * @param caFile CA certificates to trust besides the JDK's
 * @param mirrors each as {@code REGISTRY=MIRROR}
 * @param plainHttp the hosts that may be asked without TLS
 */
public record RegistryConfig(List<String> allowed, Optional<Path> authFile, Optional<Path> caFile, List<String> mirrors,
        List<String> plainHttp) {
    /** No registry is asked. */
    public static final RegistryConfig NONE = new RegistryConfig(List.of(), Optional.empty(), Optional.empty(),
            List.of(), List.of());

    public RegistryConfig {
        allowed = List.copyOf(allowed);
        mirrors = List.copyOf(mirrors);
        plainHttp = List.copyOf(plainHttp);
    }
}
