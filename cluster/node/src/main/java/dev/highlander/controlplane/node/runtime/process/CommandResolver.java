package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Program;
import dev.highlander.controlplane.node.runtime.StartRefused;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Supplies what an image would: a default command, and Highlander's own programs.
 *
 * @param programs see {@link ProcessRuntime#programs}
 */
record CommandResolver(Path programs) {
    /** There is no image with a default command, so only an interactive container gets one: a shell. */
    Launch resolve(Launch launch) throws StartRefused {
        Program program = launch.program();
        List<String> words = program.words();
        if (!words.isEmpty()) {
            return words.getFirst().matches("[a-z-]+") ? resolveOwnProgram(launch, words) : launch;
        }
        if (!launch.console().input() || !launch.console().terminal()) {
            throw new StartRefused("ErrImageNeverPull",
                    "the process runtime runs commands of this machine and pulls no image; set command of container "
                            + launch.attempt().container());
        }
        return withWords(launch, List.of("sh"));
    }

    private Launch resolveOwnProgram(Launch launch, List<String> words) {
        Path program = programs.resolve(words.getFirst());
        if (!Files.isRegularFile(program)) {
            return launch;
        }
        List<String> command = new ArrayList<>(words);
        command.set(0, program.toString());
        if (!Files.isExecutable(program)) {
            command.addFirst("/bin/sh"); // a script on a file system that is mounted noexec
        }
        return withWords(launch, command);
    }

    private static Launch withWords(Launch launch, List<String> words) {
        Program program = launch.program();
        return launch.with(
                new Program(program.image(), words, List.of(), program.environment(), program.workingDirectory()),
                launch.runAs());
    }
}
