package dev.highlander.controlplane.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Injects one {@link SimulatedCluster} into all test classes. It starts on first use and closes after the last test.
 * Each test uses its own namespace.
 */
final class SharedCluster implements ParameterResolver {
    private static final ExtensionContext.Namespace HERE = ExtensionContext.Namespace.create(SharedCluster.class);

    /** Closed by JUnit. */
    private record Running(SimulatedCluster cluster, Path directory) implements AutoCloseable {
        static Running start() {
            try {
                Path directory = Files.createTempDirectory("simulated-cluster");
                return new Running(new SimulatedCluster(directory), directory);
            } catch (IOException e) {
                throw new UncheckedIOException("the cluster's directory", e);
            }
        }

        @Override
        public void close() throws IOException {
            cluster.close();
            List<Path> all;
            try (Stream<Path> files = Files.walk(directory)) {
                all = files.sorted(Comparator.reverseOrder()).toList();
            }
            for (Path file : all) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == SimulatedCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return Objects.requireNonNull(context.getRoot().getStore(HERE)
                .computeIfAbsent("cluster", _ -> Running.start(), Running.class)).cluster();
    }
}
