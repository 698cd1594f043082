package dev.highlander.controlplane.node.runtime.process;

import static dev.highlander.host.ShellWords.quote;

import dev.highlander.controlplane.node.runtime.process.MountPlan.Step;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** A {@link MountPlan} as shell commands. They call {@code fail MESSAGE}, and leave the container's root in {@code $root}. */
final class MountScript {
    private static final String MIRROR = ShellResource.read("mirror.sh");

    private MountScript() {}

    /**
     * The commands.
     *
     * @param directory has the empty directories {@code scratch} and {@code root}
     */
    static String of(MountPlan plan, Path directory, Isolation isolation) {
        StringBuilder script = new StringBuilder(MIRROR);
        // The container may run as another user, who must get through the directories made here.
        script.append("umask 022\nroot=\nscratch=").append(quote(directory.resolve("scratch").toString()));
        // Our user is the only one mapped in a user namespace.
        script.append("\nattributes=").append(isolation.ownUser() ? "mode=%a" : "mode=%a,uid=%u,gid=%g").append('\n');
        if (plan.mirrorRoot()) {
            script.append("root=").append(quote(directory.resolve("root").toString())).append('\n');
            script.append("mirror '' \"$root\"").append(orFail("cannot mirror /"));
        }
        plan.steps().forEach(step -> script.append(command(step, plan)));
        return script.toString();
    }

    private static String command(Step step, MountPlan plan) {
        return switch (step) {
            case Step.Mirror(Path path) -> "mirror " + inRoot(path) + " " + inRoot(path)
                    + plan.known().stream().filter(entry -> path.equals(entry.getParent())).sorted()
                            .map(entry -> " " + inRoot(entry)).collect(Collectors.joining())
                    + orFail("cannot make a mount point below " + path);
            case Step.Hide(Path path) -> "umount -n -l " + inRoot(path) + " && rm -d " + inRoot(path)
                    + orFail("cannot replace " + path + " by a mount point");
            case Step.Point(Path path, boolean directory) -> create("\"$root\"", path, directory);
            case Step.PointInVolume(Path path, boolean directory) -> create("", path, directory);
            case Step.Bind(Path source, Path path, boolean readOnly) -> "mount -n --rbind " + quote(source.toString())
                    + " " + inRoot(path) + (readOnly ? " && " + remountReadOnly(inRoot(path)) : "")
                    + orFail("cannot mount " + path);
        };
    }

    /** In a user namespace, a remount must keep the flags of the host's mount. */
    private static String remountReadOnly(String point) {
        return "{ mount -o remount,bind,ro " + point + " 2>/dev/null || mount -o remount,bind,ro,nosuid,nodev " + point
                + "; }";
    }

    private static String create(String prefix, Path path, boolean directory) {
        String point = prefix + quote(path.toString());
        String command = directory
                ? "mkdir -p " + point
                : "mkdir -p " + prefix + quote(String.valueOf(path.getParent())) + " && touch " + point;
        return command + orFail("cannot make the mount point " + path);
    }

    private static String inRoot(Path path) {
        return "\"$root\"" + quote(path.toString());
    }

    private static String orFail(String message) {
        return " || fail " + quote(message) + "\n";
    }
}
