package dev.highlander.image;

import java.nio.file.FileSystemException;
import picocli.CommandLine;

/** Runs one of this module's commands as a process. */
final class Tool {
    private Tool() {}

    /**
     * Runs the command and exits with its code.
     *
     * @param failed the prefix of an error message
     */
    static void run(Object command, String failed, String[] arguments) {
        System.exit(new CommandLine(command).setUsageHelpWidth(110).setExecutionExceptionHandler((failure, line, _) -> {
            line.getErr().println("highlander: " + failed + ": " + reason(failure));
            return CommandLine.ExitCode.SOFTWARE;
        }).execute(arguments));
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && cause.getCause().getMessage() != null) {
            cause = cause.getCause();
        }
        // The message of a FileSystemException is often only a path.
        return cause.getMessage() == null || cause instanceof FileSystemException
                ? cause.toString()
                : cause.getMessage();
    }
}
