package dev.highlander.controlplane.node.volume;

import dev.highlander.controlplane.node.volume.Projection.ProjectedFile;
import dev.highlander.io.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A directory whose files are updated atomically. Each version is a subdirectory, {@code ..data} links to the newest,
 * and each file is a link through it. A reader that opened {@code ..data} keeps seeing one version.
 * Other entries stay: they are mount points, or a program without a read-only mount has written them.
 */
final class AtomicDirectory {
    private static final String DATA = "..data";

    private final Path root;
    private final OptionalInt group;

    AtomicDirectory(Path root, OptionalInt group) {
        this.root = root;
        this.group = group;
    }

    /**
     * Replaces the contents.
     *
     * @return whether anything changed
     */
    boolean write(Map<String, ProjectedFile> files) throws IOException {
        Files.createDirectories(root);
        Path data = root.resolve(DATA);
        Optional<Path> before = Files.isSymbolicLink(data)
                ? Optional.of(root.resolve(Files.readSymbolicLink(data)))
                : Optional.empty();
        boolean same = before.isPresent() && holds(before.get(), files);
        if (!same) {
            Path next = Files.createTempDirectory(root, "..set-");
            permit(next, 0755);
            for (var file : files.entrySet()) {
                write(next, file.getKey(), file.getValue());
            }
            Path link = root.resolve("..data_new");
            FileTree.delete(link);
            if (before.isEmpty()) {
                FileTree.delete(data);
            }
            Files.createSymbolicLink(link, root.relativize(next));
            Files.move(link, data, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        linkNames(files.keySet());
        Optional<Path> now = Optional.of(root.resolve(Files.readSymbolicLink(data)));
        try (var sets = Files.newDirectoryStream(root, "..set-*")) {
            for (Path set : sets) {
                if (!Optional.of(set).equals(now)) {
                    FileTree.delete(set); // the previous version, or an incomplete one
                }
            }
        }
        return !same;
    }

    private void linkNames(Set<String> files) throws IOException {
        Set<String> names = new TreeSet<>();
        files.forEach(file -> names.add(file.contains("/") ? file.substring(0, file.indexOf('/')) : file));
        for (String name : names) {
            Path entry = root.resolve(name);
            if (!isOwnLink(entry) && !mayBeMountPoint(entry)) {
                FileTree.delete(entry); // an editor such as sed -i replaces the link with a file
                Files.createSymbolicLink(entry, Path.of(DATA, name));
            }
        }
        try (var entries = Files.newDirectoryStream(root)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                if (!names.contains(name) && isOwnLink(entry)) {
                    Files.delete(entry);
                }
            }
        }
    }

    private static boolean isOwnLink(Path entry) throws IOException {
        return Files.isSymbolicLink(entry)
                && Files.readSymbolicLink(entry).equals(Path.of(DATA, String.valueOf(entry.getFileName())));
    }

    /** Deleting a mount point would take its volume away from a running container. */
    private static boolean mayBeMountPoint(Path entry) throws IOException {
        return Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                || (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS) && Files.size(entry) == 0);
    }

    private void write(Path set, String name, ProjectedFile file) throws IOException {
        Path path = set.resolve(name);
        for (Path above = path.getParent(); above != null && !above.equals(set); above = above.getParent()) {
            Files.createDirectories(above);
            permit(above, 0755);
        }
        Files.write(path, file.bytes());
        permit(path, mode(file));
    }

    /** The fsGroup gets read permission, as in Kubernetes. */
    private int mode(ProjectedFile file) {
        return group.isPresent() ? file.mode() | 0040 : file.mode();
    }

    private void permit(Path path, int mode) throws IOException {
        if (group.isPresent()) {
            Files.setAttribute(path, "unix:gid", group.getAsInt());
        }
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        PosixFilePermission[] highestFirst = {PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE,
            PosixFilePermission.OWNER_EXECUTE, PosixFilePermission.GROUP_READ, PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.GROUP_EXECUTE, PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE,
            PosixFilePermission.OTHERS_EXECUTE};
        for (int i = 0; i < highestFirst.length; i++) {
            if ((mode & (0400 >> i)) != 0) {
                permissions.add(highestFirst[i]);
            }
        }
        Files.setPosixFilePermissions(path, permissions);
    }

    /** Whether a version has exactly these files. Opens no others, since one may be a pipe. */
    private boolean holds(Path set, Map<String, ProjectedFile> files) throws IOException {
        try (Stream<Path> walk = Files.walk(set)) {
            List<Path> found = walk.filter(path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)).toList();
            for (Path path : found) {
                ProjectedFile file = files.get(set.relativize(path).toString());
                if (file == null || ((Integer) Files.getAttribute(path, "unix:mode") & 0777) != mode(file)
                        || !Arrays.equals(Files.readAllBytes(path), file.bytes())) {
                    return false;
                }
            }
            return found.size() == files.size();
        } catch (UncheckedIOException | NoSuchFileException | AccessDeniedException _) {
            return false; // a new version replaces the damaged one
        }
    }
}
