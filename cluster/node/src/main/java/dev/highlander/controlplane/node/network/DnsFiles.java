package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.runtime.Mount;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Writes a pod's {@code resolv.conf}, {@code nsswitch.conf} and {@code hosts} where they must differ from the host's.
 *
 * @param etc the host's {@code /etc}
 */
record DnsFiles(Path etc) {
    private static final String VOLUME = "highlander-names";
    /** Matches the resolve and mdns sources, each with its optional action, such as {@code [!UNAVAIL=return]}. */
    private static final Pattern DETOURS = Pattern.compile("\\s+(resolve|mdns\\w*)(\\s+\\[[^\\]]*\\])?(?=\\s|$)");

    /**
     * Writes the files and returns their mounts.
     *
     * @param cluster the cluster DNS address; empty if there is none
     */
    List<Mount> write(Pod pod, String cluster, Path directory) throws IOException {
        List<Mount> mounts = new ArrayList<>();
        if (!cluster.isEmpty()) {
            String own = read("resolv.conf");
            ResolvConf machine = ResolvConf.read(own);
            ResolvConf wanted = machine.of(pod, cluster);
            if (!wanted.equals(machine)) {
                show("resolv.conf", wanted.text(), directory, mounts);
                String sources = read("nsswitch.conf");
                String direct = withoutDetours(sources);
                if (!direct.equals(sources)) {
                    show("nsswitch.conf", direct, directory, mounts);
                }
            }
        }
        String aliases = HostsFile.aliases(pod);
        if (!aliases.isEmpty()) {
            show("hosts", read("hosts").stripTrailing() + "\n" + aliases, directory, mounts);
        }
        return mounts;
    }

    /**
     * Removes the NSS sources that would intercept cluster names: systemd-resolved, which ignores the pod's
     * {@code resolv.conf}, and multicast DNS, which claims all of {@code .local}.
     */
    static String withoutDetours(String sources) {
        StringBuilder text = new StringBuilder();
        sources.lines().forEach(line -> {
            String direct = line.startsWith("hosts:") ? DETOURS.matcher(line).replaceAll("") : line;
            boolean unheard = !direct.equals(line) && !Pattern.compile("\\sdns(\\s|$)").matcher(direct).find();
            text.append(direct).append(unheard ? " dns" : "").append('\n');
        });
        return text.toString();
    }

    private String read(String name) throws IOException {
        Path file = etc.resolve(name);
        return Files.isReadable(file) ? Files.readString(file, StandardCharsets.UTF_8) : "";
    }

    private void show(String name, String text, Path directory, List<Mount> mounts) throws IOException {
        Path target = etc.resolve(name);
        if (!Files.exists(target) && Files.isSymbolicLink(target)) {
            return; // a dangling symlink cannot be a mount point
        }
        Files.createDirectories(directory);
        Path file = directory.resolve(name);
        Files.writeString(file, text, StandardCharsets.UTF_8);
        // Containers may run as another user.
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        mounts.add(new Mount(VOLUME, file, target.toString(), false));
    }
}
