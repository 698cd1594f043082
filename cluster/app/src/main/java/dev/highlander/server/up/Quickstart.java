package dev.highlander.server.up;

import dev.highlander.app.cli.UserError;
import dev.highlander.server.node.RuntimeKind;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file that {@code up} runs without {@code --config}. */
final class Quickstart {
    private static final String HOST_PROGRAMS = "examples/quickstart.yaml";
    /** The same workloads with an image, for Docker and simulated nodes. */
    private static final String CONTAINERS = "examples/quickstart-containers.yaml";

    private Quickstart() {}

    static boolean isDefault(Path file) {
        return file.endsWith(HOST_PROGRAMS) || file.endsWith(CONTAINERS);
    }

    /**
     * Host programs run only on a real node with the process runtime. {@code auto} may choose Docker, so it gets containers.
     *
     * @param home where Highlander is: a clone or an installation
     * @throws UserError if the file is missing
     */
    static Path file(Path home, RuntimeKind runtime, boolean simulatedNodes) {
        boolean runsHostPrograms = runtime.runsProcesses() && !simulatedNodes;
        Path file = home.resolve(runsHostPrograms ? HOST_PROGRAMS : CONTAINERS);
        if (!Files.exists(file)) {
            throw new UserError("there is no " + file + "; name the workloads with --config FILE");
        }
        return file;
    }
}
