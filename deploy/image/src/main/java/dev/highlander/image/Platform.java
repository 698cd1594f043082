package dev.highlander.image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Linux on one CPU architecture: where its programs come from, and how this machine runs them. */
sealed interface Platform permits HostPlatform, ForeignPlatform {
    /** The JDK from which a runtime is linked. */
    record Jdk(String vendor, String version) {}

    /** The platforms for these architectures. Downloads or compiles what they need. */
    static List<Platform> of(List<String> architectures, Checkout checkout) throws IOException, InterruptedException {
        List<Platform> platforms = new ArrayList<>();
        for (String architecture : architectures) {
            platforms.add(architecture.equals(HostPlatform.ARCHITECTURE)
                    ? new HostPlatform(checkout)
                    : ForeignPlatform.prepare(architecture, checkout));
        }
        return platforms;
    }

    /** The architecture's name in OCI images and in Debian. */
    String architecture();

    /** Whether its programs run in an emulator, where they are slow and cannot start each other. */
    boolean emulated();

    /** Maps an absolute path on this platform to the local file. */
    Path file(Path absolute);

    /** The command that runs one of its programs. */
    List<String> command(Path program);

    /** The libraries that a program or library needs, as {@code ldd} prints them. */
    String ldd(Path program) throws IOException, InterruptedException;

    Jdk jdk();

    /** A file name for its Java runtime, which changes with the JDK. */
    String runtimeName();

    /** The options with which {@code jlink} finds this platform's modules. */
    List<String> linkOptions();

    Path gate() throws IOException;

    /** A folder with the jars of the given one, in which the gate is this platform's. */
    Path jars(Path built) throws IOException;
}
