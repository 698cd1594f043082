package dev.highlander.server.up;

import static dev.highlander.host.ShellWords.quoteIfNeeded;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.HighlanderConfig;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands that the banner of {@code up} suggests, written so that a shell in the same directory runs them as printed.
 *
 * @param home where Highlander is: a clone or an installation
 * @param directory the working directory
 * @param path the value of {@code PATH}
 */
record Hints(Path home, Path directory, String path) {
    private static final String PROGRAM = "highlander";
    /** The default console URL of the CLI. */
    private static final String DEFAULT_CONSOLE = "http://127.0.0.1:8080/";

    static Hints ofThisProcess() {
        return new Hints(Path.of(System.getProperty("highlander.home", ".")), Path.of("").toAbsolutePath(),
                System.getenv().getOrDefault("PATH", ""));
    }

    /** The command that watches the cluster's pods. */
    static String kubectl(Path kubeconfig) {
        return "kubectl --kubeconfig " + quoteIfNeeded(kubeconfig.toString()) + " get pods -A -w";
    }

    /** The commands that query the console at a URL. */
    List<String> console(String url, HighlanderConfig config) {
        HighlanderConfig.Console console = config.console();
        String program = program();
        String options = url.equals(DEFAULT_CONSOLE) ? "" : " --url " + quoteIfNeeded(url);
        if (console.tlsDir().isPresent() && url.startsWith("https://127.0.0.1:")) {
            // Pins the certificate, which need not be issued for this address.
            program = "HIGHLANDER_CONSOLE_TLS_DIR=" + file(console.tlsDir().get()) + " " + program;
            options = " --port " + URI.create(url).getPort();
        } else if (console.tlsDir().isPresent()) {
            options += " --ca-file " + file(console.tlsDir().get().resolve("tls.crt"));
        }
        options += console.localToken().or(console::operateTokens).or(console::readTokens)
                .map(tokens -> " --token-file " + file(tokens))
                .orElse(placeholderForCredentials(console));
        List<String> hints = new ArrayList<>(List.of(program + " workloads" + options));
        for (Workload workload : config.workloads()) {
            if (workload.key().kind() == WorkloadKind.CRON_JOB) {
                hints.add(program + " runs " + name(workload, config) + options);
                break;
            }
        }
        Optional<Workload> first = config.workloads().stream()
                .min(Comparator.comparing(workload -> workload.key().kind() != WorkloadKind.PROCESS));
        if (first.isPresent()) {
            String name = name(first.get(), config);
            hints.add(program + " describe " + name + options);
            hints.add(program + " logs -f " + name + options);
        }
        return hints;
    }

    private static String placeholderForCredentials(HighlanderConfig.Console console) {
        if (console.users().isPresent()) {
            return " --token-file FILE";
        }
        return console.guarded() ? " --client-certificate FILE --client-key FILE" : "";
    }

    /** The command that starts a controller. */
    String controller(Optional<Path> config, Path kubeconfig) {
        return program() + " controller" + config.map(given -> " --config " + file(given)).orElse("")
                + " --kubeconfig " + quoteIfNeeded(kubeconfig.toString());
    }

    private static String name(Workload workload, HighlanderConfig config) {
        var key = workload.key();
        return config.workloads().stream().filter(other -> other.key().name().equals(key.name())).count() == 1
                ? key.name()
                : key.namespace() + "/" + key.name() + " --kind " + key.kind().type();
    }

    /** The bare name if {@code PATH} leads to this very Highlander, else its launcher. */
    private String program() {
        Optional<Path> onPath = Stream.of(path.split(File.pathSeparator, -1))
                .map(folder -> directory.resolve(folder).resolve(PROGRAM)).filter(Hints::isProgram).findFirst();
        return Stream.of(home.resolve(PROGRAM), home.resolve("bin").resolve(PROGRAM)).filter(Hints::isProgram)
                .findFirst().filter(launcher -> onPath.filter(found -> isSame(found, launcher)).isEmpty())
                .map(launcher -> file(launcher).equals(PROGRAM) ? "./" + PROGRAM : file(launcher)).orElse(PROGRAM);
    }

    private static boolean isProgram(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException _) {
            return false; // the launcher's own path works in any case
        }
    }

    private String file(Path file) {
        Path absolute = directory.resolve(file).normalize();
        // A service runs in /, where the reader of its journal is not.
        return quoteIfNeeded(
                (directory.getParent() != null && absolute.startsWith(directory) && !absolute.equals(directory)
                        ? directory.relativize(absolute)
                        : absolute).toString());
    }
}
