package dev.highlander.image;

import com.google.cloud.tools.jib.api.ImageReference;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Helm chart as {@code helm package} writes it: a tar of its folder, with symbolic links resolved. */
final class ChartPackage {
    private static final String NAME = "k8-highlander";

    private ChartPackage() {}

    /**
     * Writes it to a folder and returns the file. It has the version of the product, so that a snapshot never replaces a release in a registry.
     *
     * @param release the image that it installs by default, if that is known
     */
    static Path write(Checkout checkout, String version, Optional<ReleaseImage> release, Path out) throws IOException {
        Path chart = checkout.home().resolve("deploy/helm").resolve(NAME);
        String values = Files.readString(chart.resolve("values.yaml"));
        if (release.isPresent()) {
            values = withImage(values, version, release.get().reference().orElseThrow(), release.get().architectures());
        }
        Map<String, String> changed = Map.of("values.yaml", values, "Chart.yaml",
                with(Files.readString(chart.resolve("Chart.yaml")), "version", version));
        Path file = out.resolve(NAME + "-" + version + ".tgz");
        try (TarGz tar = new TarGz(file); Stream<Path> all = Files.walk(chart, FileVisitOption.FOLLOW_LINKS)) {
            for (Path each : all.filter(Files::isRegularFile).sorted().toList()) {
                String path = chart.relativize(each).toString();
                // Skips the files that .helmignore lists.
                if (!each.getFileName().toString().matches("\\..*|.*(~|\\.swp|\\.bak|\\.tmp)")) {
                    String text = changed.get(path);
                    tar.add(NAME + "/" + path,
                            text == null ? Files.readAllBytes(each) : text.getBytes(StandardCharsets.UTF_8),
                            TarGz.FILE);
                }
            }
        }
        return file;
    }

    /** A tag that is the version stays empty: {@code helm upgrade --reuse-values} would keep it, and with it the old image. */
    private static String withImage(String values, String version, ImageReference image, List<String> architectures)
            throws IOException {
        String repository = ImageReference.of(image.getRegistry(), image.getRepository(), null).toString();
        String tag = image.getTag().filter(it -> !it.equals(version)).orElse("");
        String text = with(values, "  repository", '"' + repository + '"');
        text = with(text, "  tag", '"' + tag + '"');
        text = with(text, "  digest", '"' + image.getDigest().orElse("") + '"');
        return with(text, "  architectures", "[" + String.join(", ", architectures) + "]");
    }

    /** Sets the first key of that name and indentation. A YAML library would lose the comments. */
    private static String with(String yaml, String key, String value) throws IOException {
        Matcher line = Pattern.compile("(?m)^" + key + ": .*$").matcher(yaml);
        if (!line.find()) {
            throw new IOException("the chart has no line \"" + key + ": …\"");
        }
        return line.replaceFirst(Matcher.quoteReplacement(key + ": " + value));
    }
}
