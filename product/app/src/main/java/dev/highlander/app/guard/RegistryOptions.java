package dev.highlander.app.guard;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.registry.Registries;
import dev.highlander.app.connect.registry.RegistrySettings;
import dev.highlander.app.connect.registry.UserRegistries;
import dev.highlander.workloads.guard.pod.ImageConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How {@code inject} reaches registries, with the user's Docker credentials. */
final class RegistryOptions {
    @Option(names = "--offline", description = "Ask no registry for an entry point.")
    boolean offline;

    @Option(names = "--strict", description = "Has no effect: a container that cannot be guarded is always an error.")
    boolean strict;

    @Option(names = "--platform", paramLabel = "linux/ARCH", description = "The nodes' platform. Default: the pod's node selector; else amd64 and arm64, which must agree.")
    @Nullable
    String platform;

    @Option(names = "--registry-mirror", paramLabel = "REGISTRY=MIRROR", description = "Ask this host, with an optional path, instead of a registry.")
    List<String> mirrors = new ArrayList<>();

    @Option(names = "--registry-ca", paramLabel = "FILE", description = "Also trust these CA certificates, besides Java's and those in /etc/docker/certs.d.")
    List<Path> caFiles = new ArrayList<>();

    @Option(names = "--plain-http", paramLabel = "HOST", description = "Ask this registry without TLS if it has none, as is done on loopback.")
    List<String> plainHttp = new ArrayList<>();

    Optional<String> architecture() {
        if (platform != null && !platform.matches("(linux/)?[a-z0-9]+(/v[0-9]+)?")) {
            throw new UserError("--platform: found `" + platform + "`, expected one such as linux/arm64");
        }
        return Optional.ofNullable(platform).map(text -> text.replaceFirst("^linux/", "").replaceFirst("/.*", ""));
    }

    ImageConfig.Source source(Map<String, String> environment) {
        if (offline) {
            return (_, _) -> {
                throw new IOException("--offline is set");
            };
        }
        return new Registries(
                UserRegistries.settings(environment, caFiles, RegistrySettings.mirrors("--registry-mirror", mirrors),
                        Set.copyOf(plainHttp)),
                new Registries.Remedies("run `docker login`", "pass its CA with --registry-ca, or --plain-http",
                        "choose one with --platform"));
    }
}
