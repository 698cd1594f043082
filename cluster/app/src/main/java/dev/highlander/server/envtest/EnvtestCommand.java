package dev.highlander.server.envtest;

import dev.highlander.app.Main;
import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.fleet.Span;
import dev.highlander.host.ShellWords;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes a directory for {@code KUBEBUILDER_ASSETS}. */
@Command(name = "envtest", mixinStandardHelpOptions = true, subcommands = EnvtestServer.class, description = {
    "Writes a directory for KUBEBUILDER_ASSETS, so that a Go test suite runs on Highlander's API server.",
    "It prints the line that sets the variable."}, footer = {"", "Examples:",
        "  eval \"$(highlander envtest --dir bin/envtest)\" && go test ./...",
        "  highlander envtest --dir bin/envtest --simulated-nodes 3     Deployments become ready"})
public final class EnvtestCommand implements Callable<Integer> {
    private static final String HEADER = "#!/bin/sh\n# Written by highlander envtest.\n";
    private static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @Option(names = "--dir", paramLabel = "DIR", description = "Where to write kube-apiserver, etcd and a link to kubectl.")
    @Nullable
    Path directory;

    @Option(names = "--controllers", description = "Also run the controllers: garbage collection, namespace deletion, pods for Deployments.")
    boolean controllers;

    @Option(names = "--simulated-nodes", paramLabel = "N", description = "Also run the controllers, the scheduler and this many simulated nodes, so that pods become ready.")
    int nodes;

    @Option(names = "--simulated-jobs", paramLabel = "TIME", description = "On those nodes, pods of Jobs succeed after this time, such as 2s. Default: they run until deleted.")
    @Nullable
    String jobs;

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, URISyntaxException {
        if (directory == null) {
            throw new UserError("--dir is missing; expected the directory to write, such as bin/envtest");
        }
        Path assets = directory.toAbsolutePath().normalize();
        List<String> server = new ArrayList<>(launcher());
        server.addAll(List.of("envtest", "kube-apiserver"));
        server.addAll(serverFlags());
        String classes = Path.of(EtcdStandIn.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
        if (Files.exists(assets) && !Files.isDirectory(assets)) {
            throw new UserError("--dir " + directory + ": it is a file; expected a directory");
        }
        requireOurs(assets.resolve("kube-apiserver"));
        requireOurs(assets.resolve("etcd"));

        Files.createDirectories(assets);
        write(assets.resolve("kube-apiserver"), server);
        write(assets.resolve("etcd"), List.of(JAVA, "-Xmx16m", "-Xint", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp",
                classes, EtcdStandIn.class.getName()));
        linkKubectl(assets.resolve("kubectl"));
        spec.commandLine().getOut().println("export KUBEBUILDER_ASSETS=" + ShellWords.quote(assets.toString()));
        return 0;
    }

    private List<String> serverFlags() {
        if (nodes < 0 || (jobs != null && nodes == 0)) {
            throw new UserError("--simulated-nodes " + nodes + ": expected 1 or more");
        }
        List<String> flags = new ArrayList<>(List.of("--controllers=" + controllers, "--simulated-nodes=" + nodes));
        if (jobs != null) {
            try {
                Span.parse(jobs);
            } catch (IllegalArgumentException e) {
                throw new UserError("--simulated-jobs " + e.getMessage());
            }
            flags.add("--simulated-jobs=" + jobs);
        }
        return flags;
    }

    /** The script that started this process, which knows the start-up cache; without one, this JVM and its class path. */
    private static List<String> launcher() {
        return Stream.ofNullable(System.getProperty("highlander.home"))
                .flatMap(home -> Stream.of(Path.of(home, "bin", "highlander"), Path.of(home, "highlander")))
                .filter(script -> Files.isRegularFile(script) && Files.isExecutable(script)).findFirst()
                .map(script -> List.of(script.toAbsolutePath().toString()))
                .orElseGet(() -> List.of(JAVA, "-cp", System.getProperty("java.class.path"), Main.class.getName()));
    }

    private static void requireOurs(Path file) throws IOException {
        if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                if (!new String(in.readNBytes(HEADER.length()), StandardCharsets.ISO_8859_1).equals(HEADER)) {
                    throw new UserError("--dir: " + file + " exists and was not written by highlander envtest; "
                            + "choose another directory, or delete it");
                }
            }
        }
    }

    /** Envtest looks for flags in the output of {@code --help} before each start, which is not worth a JVM. */
    private static void write(Path file, List<String> command) throws IOException {
        Files.writeString(file, HEADER + "case ${1:-} in -h | --help) echo \"Highlander's stand-in for "
                + file.getFileName() + "; see highlander envtest --help\"; exit ;; esac\nexec "
                + command.stream().map(ShellWords::quote).collect(Collectors.joining(" ")) + " \"$@\"\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void linkKubectl(Path link) throws IOException {
        if (Files.exists(link)) {
            return;
        }
        Optional<Path> kubectl = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry, "kubectl").toAbsolutePath()).filter(Files::isExecutable).findFirst();
        if (kubectl.isEmpty()) {
            spec.commandLine().getErr()
                    .println("highlander: no kubectl is on the PATH; only a suite that runs it needs "
                            + link);
            return;
        }
        if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            Files.delete(link); // a dangling link
        }
        Files.createSymbolicLink(link, kubectl.get());
    }
}
