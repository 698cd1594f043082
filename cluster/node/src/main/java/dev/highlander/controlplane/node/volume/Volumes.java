package dev.highlander.controlplane.node.volume;

import java.nio.file.LinkOption;
import java.util.Objects;
import dev.highlander.controlplane.node.env.Environment;
import dev.highlander.controlplane.node.env.PodFields;
import dev.highlander.controlplane.node.env.References;
import dev.highlander.controlplane.node.files.MemoryDirectory;
import dev.highlander.controlplane.node.runtime.Mount;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Sets up a pod's volumes and refreshes those projected from API objects. */
public final class Volumes {
    private final References references;
    private final Tokens tokens;

    public Volumes(References references, Tokens tokens) {
        this.references = references;
        this.tokens = tokens;
    }

    /**
     * Creates missing volumes and updates changed ones. Idempotent.
     *
     * @param root the directory of the pod's volumes
     * @param before the previous result, empty at first; a claim's path is fixed for the pod's lifetime
     * @return each volume's path, by name
     * @throws VolumeUnavailable if one cannot be set up; others may have been
     */
    public Map<String, Path> prepare(PodFields fields, Path root, Map<String, Path> before)
            throws VolumeUnavailable, IOException {
        Map<String, Path> paths = new HashMap<>();
        Pod pod = fields.pod();
        for (Volume volume : pod.getSpec().getVolumes() == null ? List.<Volume>of() : pod.getSpec().getVolumes()) {
            Path own = root.resolve(volume.getName());
            Optional<Map<String, Projection.ProjectedFile>> files = Projection.of(volume, fields, references, tokens);
            if (files.isPresent()) {
                new AtomicDirectory(own, group(pod)).write(files.get());
                paths.put(volume.getName(), own);
            } else if (volume.getEmptyDir() != null) {
                // A pod that an earlier release started has the volume on disk.
                boolean inMemory = "Memory".equals(volume.getEmptyDir().getMedium()) && !Files.exists(own);
                paths.put(volume.getName(), emptyDirectory(
                        inMemory ? MemoryDirectory.open(root).resolve(volume.getName()) : own, group(pod)));
            } else if (volume.getHostPath() != null) {
                paths.put(volume.getName(), hostPath(volume, volume.getHostPath()));
            } else if (ClaimedVolume.claimOf(pod, volume).isPresent()) {
                Path known = before.get(volume.getName());
                paths.put(volume.getName(), known == null ? claimed(pod, volume) : known);
            } else {
                throw new VolumeUnavailable(
                        Projection.message(volume, "this node supports emptyDir, hostPath, persistentVolumeClaim, "
                                + "ephemeral, configMap, secret, downwardAPI and projected volumes only"));
            }
        }
        return paths;
    }

    /** Resolves a container's volume mounts. */
    public static List<Mount> mounts(Pod pod, Container container, Map<String, Path> volumes, Environment environment)
            throws VolumeUnavailable, IOException {
        List<Mount> mounts = new ArrayList<>();
        for (VolumeMount mount : container.getVolumeMounts() == null
                ? List.<VolumeMount>of()
                : container.getVolumeMounts()) {
            Path volume = volumes.get(mount.getName());
            if (volume == null) {
                throw new VolumeUnavailable("container " + container.getName() + " mounts volume \"" + mount.getName()
                        + "\", which the pod does not have");
            }
            Path target = Path.of("/").resolve(mount.getMountPath()).normalize();
            if (target.getNameCount() == 0) {
                throw new VolumeUnavailable("container " + container.getName() + " mounts volume \"" + mount.getName()
                        + "\" at /: a process needs the machine's own root");
            }
            mounts.add(new Mount(mount.getName(), within(volume, subPath(mount, environment)), target.toString(),
                    Boolean.TRUE.equals(mount.getReadOnly()) || ClaimedVolume.isReadOnly(pod, mount.getName())
                            || isProjected(pod, mount.getName())));
        }
        for (Mount mount : mounts) {
            if (isProjected(pod, mount.volume())) {
                createMountPoints(mount, mounts);
            }
        }
        return mounts;
    }

    /** Whether the node writes the volume's files. A kubelet always mounts such a volume read-only. */
    private static boolean isProjected(Pod pod, String name) {
        return pod.getSpec().getVolumes().stream().anyMatch(volume -> volume.getName().equals(name)
                && (volume.getConfigMap() != null || volume.getSecret() != null || volume.getDownwardAPI() != null
                        || volume.getProjected() != null));
    }

    /** Docker cannot create a mount point inside a read-only mount. */
    private static void createMountPoints(Mount outer, List<Mount> mounts) throws VolumeUnavailable, IOException {
        for (Mount inner : mounts) {
            if (!inner.target().startsWith(outer.target() + "/")) {
                continue;
            }
            Path relative = Path.of(outer.target()).relativize(Path.of(inner.target()));
            Path point = within(outer.source(), Objects.toString(relative.getParent(), ""))
                    .resolve(String.valueOf(relative.getFileName()));
            if (Files.exists(point, LinkOption.NOFOLLOW_LINKS)) {
                continue;
            }
            if (Files.isDirectory(inner.source())) {
                Files.createDirectory(point);
            } else {
                Files.createFile(point);
            }
        }
    }

    private Path claimed(Pod pod, Volume volume) throws VolumeUnavailable, IOException {
        PersistentVolume found = ClaimedVolume.find(pod, volume, references);
        if (found.getSpec().getHostPath() != null) {
            return hostPath(volume, found.getSpec().getHostPath());
        }
        Path path = Path.of(found.getSpec().getLocal().getPath());
        if (!Files.exists(path)) {
            throw new VolumeUnavailable(Projection.message(volume, "path \"" + path + "\" does not exist"));
        }
        OptionalInt group = group(pod);
        if (group.isPresent() && !ClaimedVolume.isReadOnly(pod, volume.getName())) {
            Files.setAttribute(path, "unix:gid", group.getAsInt());
            Files.setAttribute(path, "unix:mode", ((Integer) Files.getAttribute(path, "unix:mode") & 07777) | 02070);
        }
        return path;
    }

    private static String subPath(VolumeMount mount, Environment environment) {
        if (mount.getSubPathExpr() != null && !mount.getSubPathExpr().isEmpty()) {
            return environment.expand(mount.getSubPathExpr());
        }
        return mount.getSubPath() == null ? "" : mount.getSubPath();
    }

    /** Resolves a subPath, creating it if missing. Symbolic links are followed now and must stay within the volume. */
    private static Path within(Path volume, String subPath) throws VolumeUnavailable, IOException {
        if (subPath.isEmpty()) {
            return volume;
        }
        Path inside = volume.resolve(subPath).normalize();
        if (!inside.startsWith(volume)) {
            throw new VolumeUnavailable("subPath \"" + subPath + "\" leaves its volume");
        }
        boolean missing = !Files.exists(inside);
        if (missing) {
            Files.createDirectories(inside);
        }
        Path real = inside.toRealPath();
        if (!real.startsWith(volume.toRealPath())) {
            throw new VolumeUnavailable("subPath \"" + subPath + "\" leaves its volume by a link");
        }
        if (missing) {
            // As the kubelet does, so that a container of any user can write there.
            Files.setAttribute(real, "unix:mode", (Integer) Files.getAttribute(volume, "unix:mode") & 07777);
        }
        return real;
    }

    private static Path emptyDirectory(Path path, OptionalInt group) throws IOException {
        if (!Files.exists(path)) {
            Files.createDirectories(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
            if (group.isPresent()) {
                Files.setAttribute(path, "unix:gid", group.getAsInt());
                Files.setAttribute(path, "unix:mode", 02777);
            }
        }
        return path;
    }

    private static Path hostPath(Volume volume, HostPathVolumeSource source) throws VolumeUnavailable, IOException {
        Path path = Path.of(source.getPath());
        String type = source.getType() == null ? "" : source.getType();
        boolean fits = switch (type) {
            case "" -> Files.exists(path);
            case "DirectoryOrCreate" -> {
                Files.createDirectories(path);
                yield true;
            }
            case "FileOrCreate" -> {
                if (!Files.exists(path)) {
                    Files.createFile(path);
                }
                yield Files.isRegularFile(path);
            }
            case "Directory" -> Files.isDirectory(path);
            case "File" -> Files.isRegularFile(path);
            case "Socket" -> special(path, 0140000);
            case "CharDevice" -> special(path, 0020000);
            case "BlockDevice" -> special(path, 0060000);
            default -> false;
        };
        if (!fits) {
            throw new VolumeUnavailable(Projection.message(volume,
                    "hostPath type check failed: " + path
                            + (type.isEmpty() ? " does not exist" : " is not a " + type)));
        }
        return path;
    }

    private static boolean special(Path path, int type) throws IOException {
        return Files.exists(path) && ((Integer) Files.getAttribute(path, "unix:mode") & 0170000) == type;
    }

    private static OptionalInt group(Pod pod) {
        var context = pod.getSpec().getSecurityContext();
        return context == null || context.getFsGroup() == null
                ? OptionalInt.empty()
                : OptionalInt.of(Math.toIntExact(context.getFsGroup()));
    }
}
