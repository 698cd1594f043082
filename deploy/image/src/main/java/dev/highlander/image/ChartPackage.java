package dev.highlander.image;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Helm chart as {@code helm package} writes it: a tar of its folder, with symbolic links resolved. */
final class ChartPackage {
    private static final String NAME = "k8-highlander";
    private static final Pattern VERSION = Pattern.compile("(?m)^version: *(\\S+)$");

    private ChartPackage() {}

    /** Writes it to a folder and returns the file. */
    static Path write(Checkout checkout, Path out) throws IOException {
        Path chart = checkout.home().resolve("deploy/helm").resolve(NAME);
        Matcher version = VERSION.matcher(Files.readString(chart.resolve("Chart.yaml")));
        if (!version.find()) {
            throw new IOException(chart.resolve("Chart.yaml") + " has no line \"version: …\"");
        }
        Path file = out.resolve(NAME + "-" + version.group(1) + ".tgz");
        try (TarGz tar = new TarGz(file); Stream<Path> all = Files.walk(chart, FileVisitOption.FOLLOW_LINKS)) {
            for (Path each : all.filter(Files::isRegularFile).sorted().toList()) {
                String name = each.getFileName().toString();
                // What .helmignore names.
                if (!name.matches("\\..*|.*(~|\\.swp|\\.bak|\\.tmp)")) {
                    tar.add(NAME + "/" + chart.relativize(each), Files.readAllBytes(each), TarGz.FILE);
                }
            }
        }
        return file;
    }
}
