package dev.highlander.server.node;

import static java.util.Objects.requireNonNull;

import dev.highlander.app.guard.CrossClusterAgent;
import dev.highlander.controlplane.node.internal.RootPaths;
import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import dev.highlander.guard.agent.PodAgent;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.guard.internal.rollout.Adoption;
import dev.highlander.host.ShellWords;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Supplies the gate to host programs, and {@code highlander-guard} to pods that are processes. Other runtimes take that from Highlander's image. */
final class GuardProgram {
    private static final String WITH_STORE = "-Xmx48m -Xss512k -XX:ReservedCodeCacheSize=32m --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow";
    private static final int HTTPS_PORT = 443;
    private static final Pattern NEEDED = Pattern
            .compile("highlander-guard|highlander-ownership-core|jackson-core|slf4j-api");

    private GuardProgram() {}

    /**
     * Writes the program.
     *
     * @param apiServer where agents reach it directly. Its Service is forwarded by one node's process for the whole machine, so freezing that would stop
     *     the guarded programs of every node.
     */
    static void install(Path nodeDirectory, Optional<URI> apiServer) throws IOException {
        String direct = apiServer.map(server -> " KUBERNETES_SERVICE_HOST="
                + ShellWords.quote(server.getHost().replace("[", "").replace("]", "")) + " KUBERNETES_SERVICE_PORT="
                + (server.getPort() < 0 ? HTTPS_PORT : server.getPort())).orElse("");
        String java = ShellWords.quote(Path.of(System.getProperty("java.home"), "bin", "java").toString()) + " "
                + jvmOptions() + " -Dhighlander.guard.root=$root";
        Path folder = Files.createDirectories(ProcessRuntime.programs(nodeDirectory));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path gate = ProcessRuntime.gate(nodeDirectory);
        // Without private mounts, the runtime links the guard's volumes into $GUARD_ROOT. That path is too long for the agent's Unix socket, so
        // the agent reaches it as its working directory.
        String script = """
                #!/bin/sh
                export MALLOC_ARENA_MAX=1%7$s
                unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
                [ -z "$GUARD_JAVA_OPTS" ] || export JDK_JAVA_OPTIONS="$GUARD_JAVA_OPTS"
                root=%9$s
                [ -z "$GUARD_ROOT" ] || { cd "$GUARD_ROOT" || exit; root=/proc/self/cwd; }
                files="--grant $root/agent/grant --status $root/gate/status"
                [ "$1" != install ] || exec %8$s install $root/bin --local
                [ "$1" != adopt ] || exec %1$s %11$s -cp %5$s %10$s "$2" "$3"
                [ -z "$GUARD_STORE" ] || exec %8$s watchdog $files -- %1$s %2$s -cp %3$s %4$s
                exec %8$s watchdog $files -- %1$s %11$s -cp %5$s %6$s "$@"
                """.formatted(java, WITH_STORE, classPath(_ -> true), CrossClusterAgent.class.getName(),
                classPath(entry -> Files.isDirectory(entry)
                        || NEEDED.matcher(String.valueOf(entry.getFileName())).find()),
                PodAgent.class.getName(), direct, ShellWords.quote(gate.toString()),
                PodLayout.TOOLS.folder().getParent(), Adoption.class.getName(), startupCache());
        String problem = installGate(gate);
        if (problem != null) {
            Files.writeString(folder.resolve(ProcessRuntime.GATE_PROBLEM), problem);
            script = "#!/bin/sh\necho " + ShellWords.quote(problem) + " >&2\nexit 1\n";
        }
        Path next = Files.writeString(folder.resolve("next"), script);
        Files.move(Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x")),
                folder.resolve("highlander-guard"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Copies the gate, or links to the installation's where nothing may be executed. Returns why there is none, or null. */
    private static @Nullable String installGate(Path gate) throws IOException {
        if (!NativeGate.isBuilt()) {
            return NativeGate.NOT_BUILT;
        }
        NativeGate.install(gate);
        if (Files.isExecutable(gate)) {
            return null;
        }
        Path installed = Path.of(System.getProperty("highlander.home", ""),
                Boolean.getBoolean("highlander.checkout") ? "target/launcher/cluster" : "lib", "highlander-gate")
                .toAbsolutePath();
        boolean runsAsRoot = Files.getAttribute(gate, "unix:uid").equals(0);
        if (!Files.isExecutable(installed) || (runsAsRoot && !RootPaths.onlyRootCanChange(installed))) {
            return gate.getParent() + " is mounted noexec, and " + installed + " is missing or can be changed by"
                    + " another account; install Highlander in a folder that only root can write";
        }
        Files.delete(gate);
        Files.createSymbolicLink(gate, installed);
        return null;
    }

    /** The image's agent reads the same file. */
    private static String jvmOptions() throws IOException {
        try (InputStream file = requireNonNull(NativeGate.class.getResourceAsStream("guard-options"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"))
                    .collect(Collectors.joining(" "));
        }
    }

    /** The archive and the package have one. */
    private static String startupCache() {
        String home = System.getProperty("highlander.home", "");
        Path cache = Path.of(home, "lib", "guard.aot").toAbsolutePath();
        return !home.isEmpty() && Files.exists(cache)
                ? ShellWords.quote("-XX:AOTCache=" + cache) + " '-Xlog:aot*=off:stderr'"
                : "";
    }

    private static Stream<Path> classPathEntries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1)).map(Path::of);
    }

    private static String classPath(Predicate<Path> needed) {
        return ShellWords
                .quote(classPathEntries().filter(needed).map(entry -> entry.toAbsolutePath().toString())
                        .collect(Collectors.joining(File.pathSeparator)));
    }
}
