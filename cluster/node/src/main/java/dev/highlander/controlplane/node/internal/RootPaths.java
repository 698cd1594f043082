package dev.highlander.controlplane.node.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** Tells whether root may trust a path. */
public final class RootPaths {
    private static final int MAX_LINK_DEPTH = 8;
    private static final int WRITABLE_BY_OTHERS = 0b000_010_010;
    private static final int STICKY = 1 << 9;

    private RootPaths() {}

    /** Whether no other account can change the file, or what its absolute path leads to. */
    public static boolean onlyRootCanChange(Path path) {
        return onlyRootCanChange(path, 0);
    }

    /** Checks from the top, so that nobody can replace a part that has passed. */
    private static boolean onlyRootCanChange(Path path, int linkDepth) {
        Path parent = Path.of("/");
        try {
            for (Path name : path) {
                Path entry = parent.resolve(name);
                int parentMode = (int) Files.getAttribute(parent, "unix:mode");
                Map<String, Object> own = Files.readAttributes(entry, "unix:uid,isDirectory,isSymbolicLink",
                        LinkOption.NOFOLLOW_LINKS);
                // Others can move one of root's files into a sticky directory such as /tmp, but none of root's directories.
                boolean fixed = (parentMode & WRITABLE_BY_OTHERS) == 0
                        || ((parentMode & STICKY) != 0 && Objects.equals(own.get("isDirectory"), true));
                if (!fixed || !Objects.equals(own.get("uid"), 0)) {
                    return false;
                }
                if (Objects.equals(own.get("isSymbolicLink"), true) && (linkDepth == MAX_LINK_DEPTH
                        || !onlyRootCanChange(parent.resolve(Files.readSymbolicLink(entry)), linkDepth + 1))) {
                    return false;
                }
                parent = entry;
            }
            return ((int) Files.getAttribute(parent, "unix:mode") & WRITABLE_BY_OTHERS) == 0;
        } catch (IOException _) {
            return false; // as for a missing file, which the caller reports
        }
    }
}
