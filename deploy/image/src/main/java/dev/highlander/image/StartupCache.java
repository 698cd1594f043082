package dev.highlander.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What a JVM has learned in one start, for all later ones (JEP 514): a controller then needs a third of the processor time until it works.
 *
 * <p>A JVM takes it only with the very files that it was made with, by size and time, in the same order; in which folder they are does not
 * matter.
 */
final class StartupCache {
    private StartupCache() {}

    /**
     * Makes it, unless it is there already: starts a whole cluster for a moment.
     *
     * @param java the linked runtime
     * @param jars the folder of the libraries
     * @param home the folder of the sources
     * @param warnings told if the cache is incomplete
     */
    static Path make(Path java, Path jars, Path home, Consumer<String> warnings)
            throws IOException, InterruptedException {
        StringBuilder made = new StringBuilder(java.toString());
        for (Path jar : Folders.files(jars)) {
            made.append('\n').append(jar.getFileName()).append(' ').append(Files.getLastModifiedTime(jar));
        }
        Path target = home.resolve("deploy/image/target");
        Path cache = target.resolve("startup-" + Integer.toHexString(made.toString().hashCode()) + ".aot");
        if (!Files.exists(cache)) {
            Path unfinished = target.resolve("startup.aot");
            Path data = target.resolve("training");
            Path log = target.resolve("training.log");
            Folders.delete(data);
            Files.deleteIfExists(unfinished);
            int code = new ProcessBuilder(java.resolve("bin/java").toString(), "-XX:AOTCacheOutput=" + unfinished,
                    "@" + home.resolve("deploy/image/files/opt/highlander/options"), "-cp", classPath(jars, jars),
                    "dev.highlander.app.Main", "up", "--data-dir", data.toString(), "--train", "--port", "0",
                    "--api-port", "0", "--config", home.resolve("examples/quickstart.yaml").toString())
                    .redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor();
            if (!Files.exists(unfinished)) {
                throw new IOException("the training run made no start-up cache (exit code " + code + "); see " + log
                        + ", or pass --small to do without");
            }
            if (code != 0) {
                // On a busy machine a step of the training times out. The JVM still writes a valid cache of what ran until then.
                warnings.accept(
                        "the training run ended early (see " + log + "), so starts may be slower than they could be");
            }
            Folders.delete(data);
            Files.move(unfinished, cache);
        }
        return cache;
    }

    /**
     * All libraries in the one order that counts.
     *
     * @param place the folder in which they will be
     */
    static String classPath(Path jars, Path place) throws IOException {
        return Folders.files(jars).stream().map(jar -> place.resolve(jar.getFileName()).toString())
                .collect(Collectors.joining(":"));
    }
}
