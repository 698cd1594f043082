package dev.highlander.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A clone of the sources that {@code ./highlander} has built.
 *
 * @param home its root
 */
record Checkout(Path home) {
    /** The checkout whose path the launcher has passed. */
    static Checkout current() {
        return new Checkout(Path.of(System.getProperty("highlander.home", ".")).toAbsolutePath());
    }

    /** The jars of the product alone. */
    Path productJars() {
        return jars("product");
    }

    /** The jars of the product and the embedded cluster. */
    Path clusterJars() {
        return jars("cluster");
    }

    /** The jars of product, cluster and lab. The launcher builds them only for the full image. */
    Path labJars() {
        return jars("lab");
    }

    private Path jars(String role) {
        return home.resolve(role).resolve("app/target/highlander/lib");
    }

    /** The guard's gate, which the build leaves out where it finds no C compiler. */
    Path gate() throws IOException {
        Path gate = home.resolve("product/guard/target/classes/dev/highlander/guard/internal/highlander-gate");
        if (!Files.isExecutable(gate)) {
            throw new IOException("the gate was not built; install a C compiler and the static C library"
                    + " (Debian: gcc libc6-dev; Fedora: gcc glibc-static), run `mvn clean`, and try again");
        }
        return gate;
    }

    /** Where intermediate results are kept. */
    Path work() {
        return home.resolve("deploy/image/target");
    }

    /** The version in the names of the jars. */
    String version() throws IOException {
        String app = "highlander-app-";
        return Folders.files(productJars()).stream().map(jar -> jar.getFileName().toString())
                .filter(name -> name.startsWith(app)).findFirst()
                .map(name -> name.substring(app.length(), name.length() - ".jar".length()))
                .orElseThrow(() -> new IOException(productJars() + " has no " + app + "VERSION.jar"));
    }

    /** The JVM options of the guard's agent, which its jar also has. */
    Path guardOptions() {
        return home().resolve("product/guard/src/main/resources/dev/highlander/guard/internal/guard-options");
    }
}
