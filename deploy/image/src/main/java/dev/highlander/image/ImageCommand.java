package dev.highlander.image;

import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.ImageReference;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.JibContainerBuilder;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.ImageFormat;
import com.google.cloud.tools.jib.api.buildplan.Port;
import dev.highlander.io.FileTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code highlander image}: builds a container image. */
@Command(name = "highlander image", mixinStandardHelpOptions = true, description = {
    "Builds a container image of Highlander, without a Docker daemon.",
    "It is for Linux; with several CPU architectures it is an OCI index."}, footer = {"", "Examples:",
        "  highlander image --tar highlander.tar && docker load --input highlander.tar",
        "  highlander image --product --architecture amd64,arm64 --to registry.example.com/team/k8-highlander:1.0",
        "  highlander image --from debian:stable-slim --tar highlander.tar", "",
        "Registry credentials are read from ~/.docker/config.json, as written by `docker login`.",
        "Exit code 0 if the image is made, 1 if not."})
public final class ImageCommand implements Callable<Integer> {
    @ArgGroup(multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // filled by picocli
    Target target;

    @Option(names = "--name", paramLabel = "NAME", description = "The image's name in the tar file. Default: k8-highlander:VERSION.")
    @Nullable
    String name;

    @Option(names = "--from", paramLabel = "IMAGE", description = {
        "A base image, which must have glibc and bash. Default: none; the C library and shell are copied from this machine, or from Debian for another architecture."})
    @Nullable
    String base;

    @Option(names = "--small", description = "Leave out the controller's start-up cache: a smaller image, and slower starts.")
    boolean small;

    @Option(names = "--product", description = "Only controller, guard, shards and console, without the embedded cluster and the benchmarks: smaller, and needs less memory. Recommended for Kubernetes.")
    boolean product;

    @Mixin
    ArchitectureOption architectures = new ArchitectureOption();

    @Option(names = "--plain-http", description = "Push even if the registry has no TLS or an untrusted certificate, as is done on loopback.")
    boolean plainHttp;

    @Spec
    CommandSpec spec;

    /** The image's destination. */
    static final class Target {
        @Option(names = "--tar", paramLabel = "FILE", description = "Write it to a file, for docker load, podman load, kind load image-archive or ctr images import.")
        @Nullable
        Path tar;

        @Option(names = "--to", paramLabel = "IMAGE", description = "Push it to a registry.")
        @Nullable
        String registry;
    }

    /** The entry point. */
    public static void main(String[] arguments) {
        Tool.run(new ImageCommand(), "no image was made", arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (target.registry != null || base != null) {
            ProxyProperties.apply(System.getenv(), System.getProperties());
        }
        Checkout checkout = Checkout.current();
        List<String> wanted = architectures.values();
        String chosen = target.registry == null ? name : target.registry;
        ReleaseImage release = chosen == null
                ? new ReleaseImage(Optional.empty(), wanted)
                : ReleaseImage.named(chosen, wanted);
        ImageReference reference = ImageReference
                .parse(chosen == null ? "k8-highlander:" + checkout.version() : chosen);
        String digest = wanted.size() == 1
                ? makeImage(checkout, release, reference)
                : makeIndex(checkout, release, reference);
        spec.commandLine().getOut().println(reference + " " + digest
                + (target.tar == null ? "" : " in " + target.tar + ", " + Files.size(target.tar) / 1_000_000 + " MB"));
        return CommandLine.ExitCode.OK;
    }

    private String makeImage(Checkout checkout, ReleaseImage release, ImageReference reference) throws Exception {
        Containerizer destination = target.tar == null
                ? new Registry(reference, plainHttp).containerizer()
                : Containerizer.to(TarImage.at(target.tar).named(reference));
        return image(checkout, Platform.of(release.architectures(), checkout).getFirst(), release)
                .containerize(withCaches(destination, checkout)).getDigest().toString();
    }

    private String makeIndex(Checkout checkout, ReleaseImage release, ImageReference reference) throws Exception {
        Path work = Files.createDirectories(checkout.work().resolve("index"));
        SortedMap<String, Path> images = new TreeMap<>();
        for (Platform platform : Platform.of(release.architectures(), checkout)) {
            Path tar = work.resolve(platform.architecture() + ".tar");
            image(checkout, platform, release).setFormat(ImageFormat.OCI)
                    .containerize(withCaches(Containerizer.to(TarImage.at(tar).named(reference)), checkout));
            images.put(platform.architecture(), tar);
        }
        ImageIndex index = ImageIndex.of(images, work.resolve("layout"));
        if (target.tar == null) {
            new Registry(reference, plainHttp).push(index);
        } else {
            index.write(target.tar, reference);
        }
        FileTree.delete(work);
        return index.digest();
    }

    private JibContainerBuilder image(Checkout checkout, Platform platform, ReleaseImage release) throws Exception {
        Edition edition = product ? Edition.PRODUCT : Edition.FULL;
        JavaRuntime java = JavaRuntime.link(platform, checkout.work());
        Path jars = platform.jars(edition.jars(checkout));
        JibContainerBuilder image = base == null ? Jib.fromScratch() : Jib.from(base);
        if (base == null) {
            image.addFileEntriesLayer(ImageContents.system(platform, java.home()));
        }
        if (!small) {
            spec.commandLine().getErr()
                    .println("highlander: preparing fast starts for " + platform.architecture()
                            + " (once after a build)");
            image.addFileEntriesLayer(ImageContents.startup(new StartupCache(checkout, java,
                    warning -> spec.commandLine().getErr().println("highlander: warning: " + warning))
                    .make(edition, jars)));
        }
        return image.addFileEntriesLayer(ImageContents.java(java.home()))
                .addFileEntriesLayer(ImageContents.libraries(jars, false))
                .addFileEntriesLayer(ImageContents.libraries(jars, true))
                .addFileEntriesLayer(ImageContents.agentStartup(AgentCache.make(checkout, java, jars)))
                .addFileEntriesLayer(ImageContents.files(checkout, platform, edition, release, base == null))
                .setPlatforms(
                        Set.of(new com.google.cloud.tools.jib.api.buildplan.Platform(platform.architecture(), "linux")))
                .setUser("65532:65532")
                .setEnvironment(Map.of("PATH", "/usr/local/bin:/opt/java/bin:/usr/bin:/bin", "LANG", "C.UTF-8"))
                .setEntrypoint("/usr/local/bin/highlander").setProgramArguments("controller")
                .addExposedPort(Port.tcp(8080))
                .addLabel("org.opencontainers.image.title", "Highlander")
                .addLabel("org.opencontainers.image.version", checkout.version())
                .addLabel("org.opencontainers.image.licenses", "Apache-2.0");
    }

    private static Containerizer withCaches(Containerizer containerizer, Checkout checkout) {
        return containerizer.setToolName("highlander").setApplicationLayersCache(checkout.work().resolve("layers"))
                .setBaseImageLayersCache(checkout.work().resolve("base"));
    }
}
