package dev.highlander.controlplane.node.runtime;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A container's image, command line and environment.
 *
 * @param command the entrypoint; empty for the image's
 * @param arguments the arguments; the image's apply if both these and the command are empty
 * @param environment the variables, in definition order
 * @param workingDirectory an absolute path; empty for the image's, or a fresh private directory
 */
public record Program(Image image, List<String> command, List<String> arguments, Map<String, String> environment,
        Optional<String> workingDirectory) {
    public Program {
        command = List.copyOf(command);
        arguments = List.copyOf(arguments);
    }

    /** Command and arguments together. */
    public List<String> words() {
        return Stream.concat(command.stream(), arguments.stream()).toList();
    }
}
