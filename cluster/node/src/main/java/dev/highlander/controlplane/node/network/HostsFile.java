package dev.highlander.controlplane.node.network;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.node.runtime.Mount;
import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;

/** A pod's host name, and the {@code /etc/hosts} of a pod with an address of its own, as the kubelet writes it. */
public final class HostsFile {
    private static final Path TARGET = Path.of("/etc/hosts");
    private static final int MAX_HOST_NAME = 63;

    private HostsFile() {}

    /** What {@code hostname} prints in the pod. */
    public static String hostName(Pod pod) {
        return Boolean.TRUE.equals(pod.getSpec().getSetHostnameAsFQDN()) ? fullName(pod) : shortName(pod);
    }

    /**
     * Writes the file into a directory, which need not exist.
     *
     * @param withMachine whether the machine's entries follow, for a pod that runs the machine's programs under its host name
     */
    public static Mount write(Pod pod, String address, boolean withMachine, Path directory) throws IOException {
        String names = fullName(pod).equals(shortName(pod)) ? shortName(pod) : fullName(pod) + "\t" + shortName(pod);
        String text = """
                # Kubernetes-managed hosts file.
                127.0.0.1\tlocalhost
                ::1\tlocalhost ip6-localhost ip6-loopback
                fe00::0\tip6-localnet
                fe00::0\tip6-mcastprefix
                fe00::1\tip6-allnodes
                fe00::2\tip6-allrouters
                """ + address + "\t" + names + "\n" + aliases(pod)
                + (withMachine && Files.isReadable(TARGET) ? "\n" + Files.readString(TARGET) : "");
        Path file = Files.createDirectories(directory).resolve("managed-hosts");
        // Containers that run have it mounted, and may have added to it.
        if (!Files.exists(file) || !Files.readString(file).startsWith(text)) {
            Files.writeString(file, text);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        }
        return new Mount("highlander-names", file, TARGET.toString(), false);
    }

    /** The section for {@code hostAliases}; empty without any. */
    static String aliases(Pod pod) {
        List<HostAlias> aliases = requireNonNullElse(pod.getSpec().getHostAliases(), List.of());
        return aliases.isEmpty()
                ? ""
                : aliases.stream().map(alias -> alias.getIp() + "\t" + String.join("\t", alias.getHostnames()) + "\n")
                        .collect(Collectors.joining("", "\n# Entries added by HostAliases.\n", ""));
    }

    private static String shortName(Pod pod) {
        String given = requireNonNullElse(pod.getSpec().getHostname(), "");
        String name = given.isEmpty() ? pod.getMetadata().getName() : given;
        return name.length() > MAX_HOST_NAME ? name.substring(0, MAX_HOST_NAME).replaceAll("[-.]+$", "") : name;
    }

    private static String fullName(Pod pod) {
        String subdomain = requireNonNullElse(pod.getSpec().getSubdomain(), "");
        return subdomain.isEmpty()
                ? shortName(pod)
                : shortName(pod) + "." + subdomain + "." + pod.getMetadata().getNamespace() + ".svc.cluster.local";
    }
}
