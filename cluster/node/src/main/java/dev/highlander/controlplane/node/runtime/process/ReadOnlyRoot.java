package dev.highlander.controlplane.node.runtime.process;

import java.nio.file.Path;
import java.util.List;

/**
 * Takes a container the right to write to anything but its volumes.
 *
 * <p>In a further private mount namespace, which the command alone is in: the supervisor has to write down how it ended.
 */
final class ReadOnlyRoot {
    /** What the kernel keeps there is no file of anybody's. */
    private static final List<String> KERNEL = List.of("/proc", "/sys", "/dev");

    private ReadOnlyRoot() {}

    /**
     * The beginning of a command of the shell that runs the rest with less.
     *
     * @param mirrored whether the container's root is the one that the shell's variable {@code root} names
     */
    static String before(List<Path> volumes, boolean mirrored) {
        StringBuilder writable = new StringBuilder();
        KERNEL.forEach(path -> add(path, writable));
        volumes.forEach(volume -> add(volume.toString(), writable));
        // Flags that the machine's mount has may not be dropped on the way in a user namespace. A mount that is covered, or
        // lies in a directory that we may not enter, cannot be changed, and the container cannot reach it either.
        String script = """
                mounts=$(cat /proc/self/mountinfo)
                while read -r id parent device source point rest; do
                    point=$(printf %b "$point")
                    case ${point#"$0"} in WRITABLE) continue ;; esac
                    mount -o remount,bind,ro "$point" 2>/dev/null || mount -o remount,bind,ro,nosuid,nodev "$point" 2>/dev/null ||
                        ! mountpoint -q "$point" || { echo "cannot make $point read-only" >&8; exit 128; }
                done <<END
                $mounts
                END
                exec "$@\""""
                .replace("WRITABLE", writable);
        return "unshare -m sh -c " + LaunchScript.quote(script) + (mirrored ? " \"$root\" " : " '' ");
    }

    private static void add(String path, StringBuilder patterns) {
        String quoted = LaunchScript.quote(path);
        patterns.append(patterns.isEmpty() ? "" : "|").append(quoted).append('|').append(quoted).append("/*");
    }
}
