package dev.highlander.bench.election;

import java.util.ArrayList;
import java.util.List;

/**
 * The program of a contender process: Highlander's, or an adapter for another library with the same input and output.
 *
 * @param classPath the JVM's class path
 * @param main the main class
 * @param before arguments that precede those of {@link ContenderOptions}
 */
public record ContenderProgram(String classPath, String main, List<String> before) {
    public ContenderProgram {
        before = List.copyOf(before);
    }

    /** Highlander's {@link Contender}. */
    public static ContenderProgram ours() {
        return new ContenderProgram(System.getProperty("java.class.path"), Contender.class.getName(), List.of());
    }

    List<String> arguments(ContenderOptions options) {
        List<String> all = new ArrayList<>(before);
        all.addAll(options.arguments());
        return all;
    }
}
