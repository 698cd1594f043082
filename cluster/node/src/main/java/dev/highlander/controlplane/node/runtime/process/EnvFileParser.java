package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.host.EnvFileSyntax;
import java.util.Map;

/** Parses a file of variables for a launch, which fails if the file is invalid. */
final class EnvFileParser {
    private EnvFileParser() {}

    /** {@code source} names the file in errors. */
    static Map<String, String> parse(String source, String text) throws LaunchFailure {
        try {
            return EnvFileSyntax.parse(source, text);
        } catch (EnvFileSyntax.SyntaxException e) {
            throw new LaunchFailure(String.valueOf(e.getMessage()));
        }
    }
}
