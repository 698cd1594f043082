package dev.highlander.testkit;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Resolves cluster and client parameters. A test reuses its class's cluster if that has the requested configuration,
 * and otherwise gets its own. Uses only APIs common to JUnit 5 and 6.
 */
final class ClusterParameters implements ParameterResolver {
    private static final ExtensionContext.Namespace OURS = ExtensionContext.Namespace.create(ClusterParameters.class);

    private record Kind(boolean controllers, int nodes) {
        TestCluster start() {
            return controllers || nodes != 0 ? TestCluster.withControllers(nodes) : TestCluster.start();
        }
    }

    /** JUnit closes what is in a store when its context ends: before 5.13 only a {@code CloseableResource}. */
    @SuppressWarnings("deprecation")
    private record Stored(TestCluster cluster) implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            cluster.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == TestCluster.class || type == KubernetesClient.class;
    }

    @Override
    @SuppressWarnings("deprecation") // Its replacement exists only in JUnit 6.
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        TestCluster cluster = Objects.requireNonNull(context.getStore(OURS)
                .getOrComputeIfAbsent(kind(context), kind -> new Stored(kind.start()), Stored.class)).cluster();
        return parameter.getParameter().getType() == TestCluster.class ? cluster : cluster.client();
    }

    /** Reads the nearest annotation: on the method, its class, or an enclosing class. */
    private static Kind kind(ExtensionContext context) {
        Optional<HighlanderTest> annotation = AnnotationSupport.findAnnotation(context.getElement(),
                HighlanderTest.class);
        return annotation.map(found -> new Kind(found.controllers(), found.nodes()))
                .orElseGet(() -> context.getParent().map(ClusterParameters::kind).orElse(new Kind(false, 0)));
    }
}
