package dev.highlander.image;

import dev.highlander.io.FileTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code highlander dist}: builds the files of a release. */
@Command(name = "highlander dist", description = {
    "Writes the files of a release: for each CPU architecture an archive and a Debian package with their own Java runtime and "
            + "a CycloneDX SBOM; the Helm chart; and checksums. They are for Linux."}, footer = {
                "", "Examples:", "  highlander dist --out target/dist", "", "Exit code 0 if all is written, 1 if not."})
public final class DistCommand implements Callable<Integer> {
    @Option(names = "--out", paramLabel = "DIR", required = true, description = "The output directory. It is created if missing; files of the same names are replaced.")
    Path out;

    @Option(names = "--small", description = "Leave out the start-up cache: a smaller download, and slower starts. There is none for another architecture than this machine's.")
    boolean small;

    @Mixin
    ArchitectureOption architectures = new ArchitectureOption();

    @Option(names = "--image", paramLabel = "IMAGE", description = "The release's image, which has the same architectures. The chart and inject use it by default.")
    @Nullable
    String image;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help message and exit.")
    boolean help;

    @Spec
    CommandSpec spec;

    /** The entry point. */
    public static void main(String[] arguments) {
        Tool.run(new DistCommand(), "no release was made", arguments);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> wanted = architectures.values();
        Optional<ReleaseImage> release = image == null
                ? Optional.empty()
                : Optional.of(ReleaseImage.named(image, wanted));
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IOException("the release contains this machine's Java runtime, so it must be made on Linux");
        }
        if ((Files.exists(out) && !Files.isDirectory(out)) || !Files.isWritable(Files.createDirectories(out))) {
            throw new IOException("--out " + out + ": expected a directory that you may write to");
        }
        Checkout checkout = Checkout.current();
        List<Path> files = new ArrayList<>();
        for (Platform platform : Platform.of(wanted, checkout)) {
            files.addAll(write(checkout, platform, release));
        }
        files.add(ChartPackage.write(checkout, checkout.version(), release, out));
        files.add(Checksums.write(files, out));
        files.forEach(spec.commandLine().getOut()::println);
        return CommandLine.ExitCode.OK;
    }

    /** Writes one platform's files, and returns them. */
    private List<Path> write(Checkout checkout, Platform platform, Optional<ReleaseImage> release)
            throws IOException, InterruptedException {
        String version = checkout.version();
        String name = "highlander-" + version + "-linux-" + platform.architecture();
        Path work = checkout.work().resolve("dist");
        FileTree.delete(work);

        Path jars = platform.jars(checkout.clusterJars());
        Sbom sbom = Sbom.of(checkout.home().resolve("cluster/app/target/bom.json"), jars, platform.jdk());
        JavaRuntime java = JavaRuntime.link(platform, checkout.work());
        Installation installation = Installation.assemble(checkout, java, jars,
                sbom, work.resolve(name));
        if (release.isPresent()) {
            installation.addRelease(release.get());
        }
        PrintWriter err = spec.commandLine().getErr();
        if (!small && !platform.emulated()) {
            err.println("highlander: preparing fast starts");
            installation.addStartupCache(work, warning -> err.println("highlander: warning: " + warning));
            installation.addAgentCache(checkout, java);
        }
        Path archive = out.resolve(name + ".tar.gz");
        try (TarGz tar = new TarGz(archive)) {
            tar.addAll(name, installation.home());
            tar.link(name + "/bin/kubectl-highlander", "highlander");
        }
        List<Path> files = List.of(archive,
                DebianPackage.write(checkout, version, platform.architecture(), installation.home(), work, out),
                sbom.write(out.resolve(name + ".cdx.json")));
        FileTree.delete(work);
        return files;
    }
}
