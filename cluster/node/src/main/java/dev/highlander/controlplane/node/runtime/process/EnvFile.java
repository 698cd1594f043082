package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.internal.RootPaths;
import dev.highlander.controlplane.node.runtime.ProgramResult;
import dev.highlander.host.EnvFileSyntax;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads a host program's {@code envFile}.
 *
 * <p>The file is opened as the program's user, who could otherwise replace it with a link to root's secrets. If only
 * root can change the file and its path, root opens it, so that it need not be readable by that user.
 */
final class EnvFile {
    /** Opening a FIFO would block. */
    private static final String READ = "[ -f \"$0\" ] && exec head -c " + (EnvFileSyntax.MAX_BYTES + 1) + " <\"$0\"";

    private EnvFile() {}

    /** {@code asUser} is the command prefix that changes to the program's user; empty if that is the node's own. */
    static Map<String, String> read(Path file, String user, List<String> asUser)
            throws LaunchFailure, IOException, InterruptedException {
        List<String> command = new ArrayList<>(RootPaths.onlyRootCanChange(file) ? List.of() : asUser);
        command.addAll(List.of("sh", "-c", READ, file.toString()));
        ProgramResult result = Machine.run(command);
        String source = "envFile " + file;
        if (Machine.couldNotStart(result)) {
            throw new IOException("cannot read " + source + ": " + result.output());
        }
        if (result.exitCode() != 0) {
            throw new LaunchFailure(source + (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)
                    ? " does not exist; create it, or correct the path"
                    : " is no file that the user " + user + " can read; check its owner and mode"));
        }
        if (result.output().getBytes(StandardCharsets.UTF_8).length > EnvFileSyntax.MAX_BYTES) {
            throw new LaunchFailure(source + " is larger than 100 KiB; pass large values in files of their own");
        }
        return EnvFileParser.parse(source, result.output());
    }
}
