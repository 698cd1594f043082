package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.host.ShellWords;
import java.nio.file.Path;
import java.util.List;

/**
 * Makes everything but a container's volumes read-only.
 *
 * <p>The command gets a nested mount namespace, because the supervisor must still write the exit code.
 */
final class ReadOnlyRoot {
    /** Kernel file systems, which are left as they are. */
    private static final List<String> KERNEL = List.of("/proc", "/sys", "/dev");

    private ReadOnlyRoot() {}

    /**
     * Returns the shell prefix that runs a command with a read-only root.
     *
     * @param mirrored whether the container's root is in the shell variable {@code root}
     */
    static String before(List<Path> volumes, boolean mirrored) {
        StringBuilder writable = new StringBuilder();
        KERNEL.forEach(path -> add(path, writable));
        volumes.forEach(volume -> add(volume.toString(), writable));
        // In a user namespace, a remount must keep the flags of the host's mount. A mount that is covered or in an
        // inaccessible directory cannot be changed, but the container cannot reach it either.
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
        return "unshare -m sh -c " + ShellWords.quote(script) + (mirrored ? " \"$root\" " : " '' ");
    }

    private static void add(String path, StringBuilder patterns) {
        String quoted = ShellWords.quote(path);
        patterns.append(patterns.isEmpty() ? "" : "|").append(quoted).append('|').append(quoted).append("/*");
    }
}
