package dev.highlander.app.guard;

import dev.highlander.app.UserError;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.workloads.guard.GuardSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Adds the guard to existing manifests. */
@Command(name = "inject", mixinStandardHelpOptions = true, description = {
    "Adds the guard and its rights to the Deployments, StatefulSets and CronJobs of a manifest, and prints the result.",
    "Of each, one pod runs its program and the other replicas wait as standbys. No controller is needed."}, footer = {
        "", "Examples:",
        "  helm template my-release my-chart | highlander inject -f - --image IMAGE | kubectl apply -f -",
        "  highlander inject -f app.yaml --only worker --entrypoint /entrypoint.sh", "",
        "Exit code 0, or 2 if something cannot be guarded; nothing is printed then."})
public final class InjectCommand implements Callable<Integer> {
    private static final int MOST_BYTES = 64 << 20;

    @Option(names = {"-f",
        "--filename"}, required = true, paramLabel = "FILE", description = "The manifest; - for standard input.")
    String file;

    @Option(names = "--image", paramLabel = "IMAGE", description = "Highlander's image, which supplies agent and gate. Default: k8-highlander:VERSION.")
    String image = GuardSettings.DEFAULT_IMAGE;

    @Option(names = "--lease-duration", paramLabel = "DURATION", converter = DurationConverter.class, description = "How soon a standby takes over from a lost node. Default: 15s.")
    Duration leaseDuration = Duration.ofSeconds(15);

    @Option(names = "--only", paramLabel = "NAME", split = ",", description = "Guard only the objects of these names.")
    List<String> only = new ArrayList<>();

    @Option(names = "--container", paramLabel = "NAME", description = "The container to guard. Default: the one named main, else the first.")
    @Nullable
    String container;

    @Option(names = "--entrypoint", paramLabel = "WORD", description = "The image's entry point, for a container without a command; once for each word.")
    List<String> entrypoint = new ArrayList<>();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        DurationConverter.checkLease(leaseDuration);
        Injector injector = new Injector(
                new Injector.Options(leaseDuration, image, Set.copyOf(only), Optional.ofNullable(container),
                        entrypoint),
                warning -> spec.commandLine().getErr().println("highlander: warning: " + warning));
        // UTF-8 whatever the locale is.
        System.out.write(Manifest.read(file.equals("-") ? "standard input" : file, read()).injected(injector)
                .getBytes(StandardCharsets.UTF_8));
        System.out.flush();
        return ExitCode.OK;
    }

    private String read() {
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(MOST_BYTES + 1);
            if (bytes.length > MOST_BYTES) {
                throw new UserError(file + ": expected at most 64 MiB; inject its parts one by one");
            }
            return YamlDocument.text(bytes);
        } catch (IOException e) {
            throw new UserError("-f: `" + file + "` cannot be read (" + e.getClass().getSimpleName()
                    + "); expected a manifest, or - for standard input");
        }
    }
}
