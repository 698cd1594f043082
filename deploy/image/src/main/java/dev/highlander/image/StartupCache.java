package dev.highlander.image;

import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates an image's ahead-of-time cache (JEP 514), with which a controller starts in a third of the CPU time.
 *
 * <p>The JVM accepts the cache only if the jars have the same sizes, modification times and order. Their folder may
 * differ.
 */
final class StartupCache {
    static final String MAIN = "dev.highlander.app.Main";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Checkout checkout;
    private final JavaRuntime java;
    private final Consumer<String> warnings;

    /**
     * Prepares to create caches for a checkout's images.
     *
     * @param java the linked runtime
     * @param warnings notified if a cache is incomplete
     */
    StartupCache(Checkout checkout, JavaRuntime java, Consumer<String> warnings) {
        this.checkout = checkout;
        this.java = java;
        this.warnings = warnings;
    }

    /** Creates the cache for these jars, unless it exists. The training run briefly starts a whole cluster. */
    Path make(Edition edition, Path jars) throws IOException, InterruptedException {
        Path options = edition.options(checkout);
        Path cache = checkout.work().resolve("startup-" + key(java.home(), options, Folders.files(jars)) + ".aot");
        if (!Files.exists(cache)) {
            Path unfinished = checkout.work().resolve("startup.aot");
            Path data = checkout.work().resolve("training");
            Path log = checkout.work().resolve("training.log");
            FileTree.delete(data);
            Files.deleteIfExists(unfinished);
            Recording recording = new Recording(java.command("@" + options, "-cp", classPath(jars, jars)), unfinished);
            int code = edition == Edition.FULL && !java.platform().emulated()
                    ? start(recording.command(MAIN, "up", "--data-dir", data.toString(), "--train", "--api-port", "0"),
                            log).waitFor()
                    : trainController(recording, data, log);
            recording.createCache(log);
            check(unfinished, code, log, warnings);
            FileTree.delete(data);
            Files.move(unfinished, cache);
        }
        return cache;
    }

    /** A key that changes whenever the cache becomes invalid. */
    static String key(Path java, Path options, List<Path> jars) throws IOException {
        StringBuilder inputs = new StringBuilder(java + Files.readString(options));
        for (Path jar : jars) {
            inputs.append('\n').append(jar.getFileName()).append(' ').append(Files.getLastModifiedTime(jar));
        }
        return Integer.toHexString(inputs.toString().hashCode());
    }

    /** Runs the controller, until it leads and its first pod runs, against a cluster in another process, on this machine's JDK. */
    private int trainController(Recording recording, Path data, Path log) throws IOException, InterruptedException {
        Path clusterLog = checkout.work().resolve("training-cluster.log");
        Process cluster = start(clusterCommand(checkout, data), clusterLog);
        try {
            await(cluster, clusterLog, "Ctrl-C");
            Process controller = start(recording.command(MAIN, "controller", "--storage-type", "lease", "--kubeconfig",
                    data.resolve("kubeconfig").toString()), log);
            try {
                await(controller, log, "heartbeat");
            } finally {
                stop(controller);
            }
            return controller.exitValue();
        } finally {
            stop(cluster);
        }
    }

    /** The command for the training's cluster. It needs no jar of the lab, which is not built for a product image. */
    static List<String> clusterCommand(Checkout checkout, Path data) throws IOException {
        Path jars = checkout.clusterJars();
        return List.of(HostPlatform.tool("java"), "@" + Edition.FULL.options(checkout), "-XX:TieredStopAtLevel=1",
                "-cp", classPath(jars, jars), MAIN, "up", "--data-dir", data.toString(), "--controllers", "0",
                "--runtime", "simulated", "--api-port", "0");
    }

    private Process start(List<String> command, Path log) throws IOException {
        String config = checkout.home().resolve("examples/quickstart-containers.yaml").toString();
        return isolated(Stream.concat(command.stream(), Stream.of("--port", "0", "--config", config)).toList())
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    private static void await(Process process, Path log, String text) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!Files.readString(log, StandardCharsets.ISO_8859_1).contains(text)) {
            if (process.waitFor(200, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                throw new IOException("the training run did not get as far as \"" + text + "\"; see " + log
                        + ", or pass --small to do without");
            }
        }
    }

    static void stop(Process process) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(TIMEOUT)) {
            process.destroyForcibly().waitFor();
        }
    }

    /** A process without the builder's {@code HIGHLANDER_} variables, which could point a training run at a real store. */
    static ProcessBuilder isolated(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("HIGHLANDER_"));
        return builder;
    }

    /**
     * Checks a training run's exit code and output file.
     *
     * @throws IOException if there is no cache
     */
    static void check(Path cache, int code, Path log, Consumer<String> warnings) throws IOException {
        if (!Files.exists(cache)) {
            throw new IOException("the training run made no start-up cache (exit code " + code + "); see " + log
                    + ", or pass --small to do without");
        }
        if (code != 0) {
            // On a busy machine a step of the training times out. The JVM still writes a valid cache of what ran until then.
            warnings.accept(
                    "the training run ended early (see " + log + "), so starts may be slower than they could be");
        }
    }

    /**
     * The class path, in the fixed order that the cache requires.
     *
     * @param place the folder that holds the jars at run time
     */
    static String classPath(Path jars, Path place) throws IOException {
        return Folders.files(jars).stream().map(jar -> place.resolve(jar.getFileName()).toString())
                .collect(Collectors.joining(":"));
    }
}
