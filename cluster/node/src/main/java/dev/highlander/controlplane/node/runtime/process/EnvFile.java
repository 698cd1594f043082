package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads a host program's {@code envFile}.
 *
 * <p>The file is opened as the program's user, who could otherwise replace it with a link to root's secrets. If only
 * root can change the file and its path, root opens it, so that it need not be readable by that user.
 */
final class EnvFile {
    /** Below the kernel's limit for one variable. */
    private static final int MAX_BYTES = 100 * 1024;
    private static final int MAX_LINK_DEPTH = 8;
    private static final int WRITABLE_BY_OTHERS = 0b000_010_010;
    private static final int STICKY = 1 << 9;
    /** Opening a FIFO would block. */
    private static final String READ = "[ -f \"$0\" ] && exec head -c " + (MAX_BYTES + 1) + " <\"$0\"";

    private EnvFile() {}

    /** {@code asUser} is the command prefix that changes to the program's user; empty if that is the node's own. */
    static Map<String, String> read(Path file, String user, List<String> asUser)
            throws LaunchFailure, InterruptedException {
        List<String> command = new ArrayList<>(onlyRootCanChange(file, 0) ? List.of() : asUser);
        command.addAll(List.of("sh", "-c", READ, file.toString()));
        ProgramResult result = Machine.run(command);
        String source = "envFile " + file;
        if (result.exitCode() != 0) {
            throw new LaunchFailure(source + (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)
                    ? " does not exist; create it, or correct the path"
                    : " is no file that the user " + user + " can read; check its owner and mode"));
        }
        if (result.output().getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new LaunchFailure(source + " is larger than 100 KiB; pass large values in files of their own");
        }
        return EnvFileParser.parse(source, result.output());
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
            return false; // the read as the user reports it
        }
    }
}
