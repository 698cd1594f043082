package dev.highlander.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives a test, or its class's constructor, the {@link Cluster} and the shared {@link Release}. Prints progress, and saves the cluster's state when
 * a test fails; {@code scripts/e2e} keeps the pods' logs.
 */
final class EndToEnd implements ParameterResolver, BeforeEachCallback, AfterTestExecutionCallback {
    /** The tag of the tests that {@code scripts/e2e core} runs. */
    static final String CORE = "core";
    /** The tag of the tests that need several nodes, which {@code scripts/e2e nodes} runs. */
    static final String NODES = "nodes";
    /** The tag of the tests that need four nodes, which run only when they are named. */
    static final String FOUR_NODES = "four-nodes";
    /** The tag of the tests that need three nodes, which run only in the core or when they are named. */
    static final String THREE_NODES = "three-nodes";
    /** The tag of measurements, which run only when they are named. */
    static final String MEASUREMENT = "measurement";
    /** The {@link Order} of classes that reset the cluster: after those that use the shared release. */
    static final int AFTER_SHARED = Order.DEFAULT + 1;
    private static final ExtensionContext.Namespace STORE = ExtensionContext.Namespace.create(EndToEnd.class);

    private final InstantSource clock = InstantSource.system();
    private Instant began = Instant.EPOCH;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == Cluster.class || type == Release.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Cluster.class
                ? cluster(context)
                : Release.shared(cluster(context));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        began = clock.instant();
    }

    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
        String test = context.getRequiredTestClass().getSimpleName() + "." + context.getDisplayName();
        System.out.printf("%s %s in %d s%n", test, context.getExecutionException().isEmpty() ? "passed" : "FAILED",
                Duration.between(began, clock.instant()).toSeconds());
        if (context.getExecutionException().isPresent()) {
            System.out.println(context.getExecutionException().get());
            saveState(cluster(context), Path.of(System.getProperty("e2e.logs"), test.replaceAll("[^\\w.]+", "-")));
        }
    }

    private static Cluster cluster(ExtensionContext context) {
        return context.getRoot().getStore(STORE).computeIfAbsent(Cluster.class, _ -> {
            String folder = System.getProperty("e2e.cluster");
            if (folder == null) {
                throw new IllegalStateException(
                        "these tests delete everything in their cluster; run them with scripts/e2e");
            }
            Cluster cluster = new Cluster(Path.of(folder), Boolean.getBoolean("e2e.existing"));
            if (!cluster.isExisting()) {
                cluster.reset(); // a reused cluster still has the last run's objects
            }
            return cluster;
        }, Cluster.class);
    }

    private static void saveState(Cluster cluster, Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("events.txt"), cluster.kubectl("get events -A --sort-by=.lastTimestamp"));
        // Not "all": kubectl remembers the CRDs of earlier tests in that category.
        Files.writeString(folder.resolve("objects.yaml"),
                cluster.kubectl("get pods,services,deployments,statefulsets,cronjobs,jobs,configmaps,pvc -A -o yaml"));
        for (String crd : cluster.kubectl("get crds -o name").lines().toList()) {
            String kind = crd.substring(crd.indexOf('/') + 1);
            Files.writeString(folder.resolve(kind + ".yaml"), cluster.kubectl("get " + kind + " -A -o yaml"));
        }
    }
}
