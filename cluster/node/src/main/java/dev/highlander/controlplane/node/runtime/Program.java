package dev.highlander.controlplane.node.runtime;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a container runs.
 *
 * @param image            what it is made of
 * @param command          the program, perhaps with arguments; empty: what the image says
 * @param arguments        further arguments; empty, when the command is empty too: what the image says
 * @param environment      variables in the order in which they were given
 * @param workingDirectory absolute path; empty: what the image says, or a fresh directory of the container's own
 */
public record Program(Image image, List<String> command, List<String> arguments, Map<String, String> environment,
        Optional<String> workingDirectory) {
    /** Copies the lists. */
    public Program {
        command = List.copyOf(command);
        arguments = List.copyOf(arguments);
    }

    /** Command and arguments together. */
    public List<String> words() {
        return Stream.concat(command.stream(), arguments.stream()).toList();
    }
}
