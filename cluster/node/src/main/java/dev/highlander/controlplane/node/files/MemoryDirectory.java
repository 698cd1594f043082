package dev.highlander.controlplane.node.files;

import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Where a pod's volumes with {@code medium: Memory} are: a private directory in the machine's {@code /dev/shm}, which takes no privileges.
 * A link among the pod's other volumes points to it.
 */
public final class MemoryDirectory {
    private static final Path MEMORY = Path.of("/dev/shm");
    /** Enough for the guard's gate and files. */
    private static final long MIN_FREE_BYTES = 2 << 20;
    private static final String PREFIX = "highlander-volumes-";
    /** No volume can have this name. */
    private static final String LINK = ".memory";

    private MemoryDirectory() {}

    /** Finds the directory, or creates it: also after a reboot has emptied the memory. */
    public static Path open(Path volumes) throws IOException {
        Path link = volumes.resolve(LINK);
        if (!isOurs(link)) {
            if (!Files.isWritable(MEMORY)) {
                throw new IOException("an emptyDir with medium Memory needs a writable " + MEMORY);
            }
            if (MEMORY.toFile().getTotalSpace() > 0 && MEMORY.toFile().getUsableSpace() < MIN_FREE_BYTES) {
                throw new IOException(MEMORY + " is full");
            }
            Files.createDirectories(volumes);
            Files.deleteIfExists(link);
            Path directory = Files.createTempDirectory(MEMORY, PREFIX);
            try {
                Files.createSymbolicLink(link, directory);
            } catch (IOException e) {
                Files.delete(directory);
                throw e;
            }
        }
        return link.toRealPath();
    }

    /** The path of a volume in the directory, which need not exist. */
    public static Path volume(Path volumes, String name) {
        return volumes.resolve(LINK).resolve(name);
    }

    /** Deletes the directory, if there is one. */
    public static void delete(Path volumes) throws IOException {
        Path link = volumes.resolve(LINK);
        if (isOurs(link)) {
            FileTree.delete(Files.readSymbolicLink(link));
        }
    }

    /** After a reboot any user can create a directory of the former name, and could then replace the gate that root runs from it. */
    private static boolean isOurs(Path link) throws IOException {
        if (!Files.isSymbolicLink(link)) {
            return false;
        }
        Path target = Files.readSymbolicLink(link);
        return MEMORY.equals(target.getParent()) && String.valueOf(target.getFileName()).startsWith(PREFIX)
                && Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(target, LinkOption.NOFOLLOW_LINKS)
                        .equals(Files.getOwner(link, LinkOption.NOFOLLOW_LINKS));
    }
}
