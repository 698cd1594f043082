package dev.highlander.image;

import dev.highlander.io.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Another CPU architecture than this machine's: Debian's C library, shell and JDK under qemu-user, and a cross-compiled gate.
 *
 * @param debian the folder that {@code scripts/foreign-root} has made
 * @param work where the gate and the jars are kept
 */
record ForeignPlatform(String architecture, Path debian, Jdk jdk, Path work) implements Platform {
    private static final String JDK_PACKAGE = "openjdk-25-jdk-headless";
    /** qemu has too few real-time signals, and by default drops the highest. Java needs number 62 to close a socket that a thread reads. */
    private static final String SIGNALS = "32 36 20,56 56 9";

    static ForeignPlatform prepare(String architecture, Checkout checkout) throws IOException, InterruptedException {
        Path work = checkout.work().resolve(architecture);
        Path gate = work.resolve("highlander-gate");
        String target = architecture.equals("arm64") ? "aarch64-linux-gnu" : "x86_64-linux-gnu";
        String compiler = target + "-gcc";
        Commands.run(List.of("env", "CC=" + compiler, "sh",
                checkout.home().resolve("product/guard/src/main/c/build.sh").toString(), gate.toString()));
        if (!Files.exists(gate)) {
            throw new IOException("the gate for " + architecture + " needs " + compiler + " and its static C library"
                    + " (Debian: gcc-" + target.replace('_', '-') + " libc6-dev-" + architecture + "-cross)");
        }
        Process script = new ProcessBuilder(checkout.home().resolve("scripts/foreign-root").toString(), architecture)
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        Path debian = Path.of(new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
        if (script.waitFor() != 0) {
            throw new IOException("scripts/foreign-root could not get Debian's packages for " + architecture);
        }
        String version = Files.readAllLines(debian.resolve("packages")).stream()
                .filter(line -> line.startsWith(JDK_PACKAGE)).map(line -> line.substring(line.indexOf('\t') + 1))
                .findFirst().orElseThrow(() -> new IOException(debian + " lacks " + JDK_PACKAGE + "; delete it"));
        return new ForeignPlatform(architecture, debian, new Jdk("Debian", version), work);
    }

    @Override
    public boolean emulated() {
        return true;
    }

    @Override
    public Path file(Path absolute) {
        return Path.of(root() + absolute);
    }

    @Override
    public List<String> command(Path program) {
        return List.of(qemu(), "-t", SIGNALS, "-L", root(), program.toString());
    }

    @Override
    public String ldd(Path program) throws IOException, InterruptedException {
        String linker = architecture.equals("arm64") ? "/lib/ld-linux-aarch64.so.1" : "/lib64/ld-linux-x86-64.so.2";
        return Commands.run(List.of(qemu(), "-L", root(), "-E", "LD_TRACE_LOADED_OBJECTS=1", root() + linker,
                program.toString())).replace(root(), "");
    }

    @Override
    public String runtimeName() {
        return architecture + "-java-" + jdk.version();
    }

    @Override
    public List<String> linkOptions() {
        // Debian's modules have 600 MB of debug symbols.
        return List.of("--module-path", root() + "/usr/lib/jvm/java-25-openjdk-" + architecture + "/jmods",
                "--exclude-files", "**.debuginfo");
    }

    @Override
    public Path gate() {
        return work.resolve("highlander-gate");
    }

    @Override
    public Path jars(Path built) throws IOException {
        Path folder = work.resolve("lib");
        FileTree.delete(folder);
        Files.createDirectories(folder);
        for (Path jar : Folders.files(built)) {
            Path copy = folder.resolve(jar.getFileName());
            if (jar.getFileName().toString().startsWith("highlander-guard-")) {
                GuardJar.copyWithGate(jar, gate(), copy);
            } else {
                Files.copy(jar, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return folder;
    }

    private String qemu() {
        return debian.resolve("qemu").toString();
    }

    private String root() {
        return debian.resolve("root").toString();
    }
}
