package dev.highlander.image;

import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.ImageReference;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.JibContainer;
import com.google.cloud.tools.jib.api.JibContainerBuilder;
import com.google.cloud.tools.jib.api.RegistryImage;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.Platform;
import com.google.cloud.tools.jib.api.buildplan.Port;
import com.google.cloud.tools.jib.frontend.CredentialRetrieverFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code highlander image}. */
@Command(name = "highlander image", mixinStandardHelpOptions = true, description = {
    "Makes a container image of this Highlander, without a Docker daemon.",
    "It is for machines such as this one: Linux with the same kind of processor."}, footer = {"", "Examples:",
        "  highlander image --tar highlander.tar && docker load --input highlander.tar",
        "  highlander image --to registry.example.com/team/k8-highlander:1.0",
        "  highlander image --from debian:stable-slim --tar highlander.tar", "",
        "Who may write to a registry is read from ~/.docker/config.json, where `docker login` and its like write it.",
        "Exit code 0 if the image is made, 1 if not."})
public final class ImageCommand implements Callable<Integer> {
    @ArgGroup(multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // filled by picocli
    Target target;

    @Option(names = "--name", paramLabel = "NAME", description = "What it is called in the tar. Default: k8-highlander:VERSION.")
    @Nullable
    String name;

    @Option(names = "--from", paramLabel = "IMAGE", description = {
        "An image to begin with, which must have glibc and bash. Default: none; C library and shell are this machine's."})
    @Nullable
    String base;

    @Option(names = "--small", description = "Leave out what makes it start in a third of the time: 30 MB less.")
    boolean small;

    @Spec
    CommandSpec spec;

    /** Where it goes. */
    static final class Target {
        @Option(names = "--tar", paramLabel = "FILE", description = "Write it to a file, for docker load, podman load, kind load image-archive or ctr images import.")
        @Nullable
        Path tar;

        @Option(names = "--to", paramLabel = "IMAGE", description = "Send it to a registry.")
        @Nullable
        String registry;
    }

    /** Where the JVM begins. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ImageCommand()).setUsageHelpWidth(110).setExecutionExceptionHandler(
                (failure, command, _) -> {
                    command.getErr().println("highlander: no image was made: " + reason(failure));
                    return CommandLine.ExitCode.SOFTWARE;
                }).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        Path home = Path.of(System.getProperty("highlander.home", "."));
        Path java = JavaRuntime.link(Path.of(System.getProperty("java.home")), home.resolve("deploy/image/target"));
        Path jars = home.resolve("app/target/highlander/lib");
        String version = version(jars);
        JibContainerBuilder image = base == null ? Jib.fromScratch() : Jib.from(base);
        if (base == null) {
            image.addFileEntriesLayer(ImageContents.system(java));
        }
        if (!small) {
            spec.commandLine().getErr().println("highlander: preparing fast starts (once after a build)");
            image.addFileEntriesLayer(ImageContents.startup(StartupCache.make(java, jars, home,
                    warning -> spec.commandLine().getErr().println("highlander: warning: " + warning))));
        }
        image.addFileEntriesLayer(ImageContents.java(java)).addFileEntriesLayer(ImageContents.libraries(jars, false))
                .addFileEntriesLayer(ImageContents.libraries(jars, true))
                .addFileEntriesLayer(ImageContents.files(home.resolve("deploy/image/files"), base == null))
                .setPlatforms(Set.of(new Platform(architecture(), "linux")))
                .setUser("65532:65532")
                .setEnvironment(Map.of("PATH", "/usr/local/bin:/opt/java/bin:/usr/bin:/bin", "LANG", "C.UTF-8"))
                .setEntrypoint("/usr/local/bin/highlander").setProgramArguments("controller")
                .addExposedPort(Port.tcp(8080))
                .addLabel("org.opencontainers.image.title", "Highlander")
                .addLabel("org.opencontainers.image.version", version)
                .addLabel("org.opencontainers.image.licenses", "Apache-2.0");
        JibContainer made = image.containerize(containerizer(version).setToolName("highlander")
                .setApplicationLayersCache(home.resolve("deploy/image/target/layers"))
                .setBaseImageLayersCache(home.resolve("deploy/image/target/base")));
        spec.commandLine().getOut().println(made.getTargetImage() + " " + made.getDigest()
                + (target.tar == null ? "" : " in " + target.tar + ", " + Files.size(target.tar) / 1_000_000 + " MB"));
        return CommandLine.ExitCode.OK;
    }

    private Containerizer containerizer(String version) throws Exception {
        if (target.registry != null) {
            ImageReference reference = ImageReference.parse(target.registry);
            CredentialRetrieverFactory credentials = CredentialRetrieverFactory.forImage(reference, _ -> {});
            return Containerizer.to(RegistryImage.named(reference).addCredentialRetriever(credentials.dockerConfig())
                    .addCredentialRetriever(credentials.wellKnownCredentialHelpers()));
        }
        return Containerizer.to(TarImage.at(java.util.Objects.requireNonNull(target.tar))
                .named(name == null ? "k8-highlander:" + version : name));
    }

    /** As the libraries are called. */
    private static String version(Path jars) throws IOException {
        String app = "highlander-app-";
        return Folders.files(jars).stream().map(jar -> jar.getFileName().toString())
                .filter(name -> name.startsWith(app)).findFirst()
                .map(name -> name.substring(app.length(), name.length() - ".jar".length()))
                .orElseThrow(() -> new IOException(jars + " has no " + app + "VERSION.jar; run ./highlander image"));
    }

    /** In the words of images. */
    private static String architecture() {
        String name = System.getProperty("os.arch").toLowerCase(Locale.ROOT);
        return name.equals("aarch64") ? "arm64" : name;
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && cause.getCause().getMessage() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
