package dev.highlander.image;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code highlander dist}. */
@Command(name = "highlander dist", description = {
    "Writes the files of a release: an archive and a Debian package with their own Java runtime, the Helm chart, "
            + "a CycloneDX SBOM and checksums. They are for Linux on this machine's CPU architecture."}, footer = {
                "", "Examples:", "  highlander dist --out target/dist", "", "Exit code 0 if all is written, 1 if not."})
public final class DistCommand implements Callable<Integer> {
    @Option(names = "--out", paramLabel = "DIR", required = true, description = "The output directory. It is created if missing; files of the same names are replaced.")
    Path out;

    @Option(names = "--small", description = "Leave out the start-up cache: a smaller download, and slower starts.")
    boolean small;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help message and exit.")
    boolean help;

    @Spec
    CommandSpec spec;

    /** Where the JVM begins. */
    public static void main(String[] arguments) {
        Tool.run(new DistCommand(), "no release was made", arguments);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IOException("the release contains this machine's Java runtime, so it must be made on Linux");
        }
        if ((Files.exists(out) && !Files.isDirectory(out)) || !Files.isWritable(Files.createDirectories(out))) {
            throw new IOException("--out " + out + ": expected a directory that you may write to");
        }
        Checkout checkout = Checkout.current();
        String version = checkout.version();
        String name = "highlander-" + version + "-linux-" + Checkout.architecture();
        Path work = checkout.work().resolve("dist");
        Folders.delete(work);

        Sbom sbom = Sbom.of(checkout.home().resolve("cluster/app/target/bom.json"), checkout.clusterJars());
        Installation installation = Installation.assemble(checkout,
                JavaRuntime.link(Path.of(System.getProperty("java.home")), checkout.work()), sbom, work.resolve(name));
        PrintWriter err = spec.commandLine().getErr();
        if (!small) {
            err.println("highlander: preparing fast starts");
            installation.addStartupCache(work, warning -> err.println("highlander: warning: " + warning));
        }
        Path archive = out.resolve(name + ".tar.gz");
        try (TarGz tar = new TarGz(archive)) {
            tar.addAll(name, installation.home());
        }
        List<Path> files = new ArrayList<>(List.of(archive,
                DebianPackage.write(checkout, version, installation.home(), work, out),
                ChartPackage.write(checkout, out), sbom.write(out.resolve(name + ".cdx.json"))));
        files.add(Checksums.write(files, out));
        Folders.delete(work);
        files.forEach(spec.commandLine().getOut()::println);
        return CommandLine.ExitCode.OK;
    }
}
