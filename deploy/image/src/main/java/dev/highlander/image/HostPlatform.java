package dev.highlander.image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** This machine, with its own C library and shell, the JDK that runs this program, and the gate that Maven has built. */
record HostPlatform(Checkout checkout) implements Platform {
    static final String ARCHITECTURE = System.getProperty("os.arch").replace("aarch64", "arm64");

    /** The path of a tool of the running JDK. */
    static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    @Override
    public String architecture() {
        return ARCHITECTURE;
    }

    @Override
    public boolean emulated() {
        return false;
    }

    @Override
    public Path file(Path absolute) {
        return absolute;
    }

    @Override
    public List<String> command(Path program) {
        return List.of(program.toString());
    }

    @Override
    public String ldd(Path program) throws IOException, InterruptedException {
        return Commands.run(List.of("ldd", program.toString()));
    }

    @Override
    public Jdk jdk() {
        return new Jdk(System.getProperty("java.vendor"), Runtime.version().toString());
    }

    @Override
    public String runtimeName() {
        return "java-" + Runtime.version();
    }

    @Override
    public List<String> linkOptions() {
        return List.of();
    }

    @Override
    public Path gate() throws IOException {
        return checkout.gate();
    }

    @Override
    public Path jars(Path built) {
        return built;
    }
}
