package dev.highlander.bench.internal.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Prints the findings for a file of {@link Evidence}, and exits with 1 if a rule is broken. It needs only the JDK. */
final class CheckCommand {
    private CheckCommand() {}

    static void main(String[] arguments) throws IOException {
        Findings findings = Findings.of(Evidence.parse(Files.readAllLines(Path.of(arguments[0]))));
        System.out.println(findings.summary());
        System.exit(findings.violations().isEmpty() ? 0 : 1);
    }
}
