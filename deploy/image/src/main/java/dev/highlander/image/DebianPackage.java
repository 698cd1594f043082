package dev.highlander.image;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/** An {@link Installation} as a Debian package (deb(5)), in {@code /usr/lib/highlander}. */
final class DebianPackage {
    private static final String HOME = "./usr/lib/highlander";
    private static final String DOC = "./usr/share/doc/highlander/";
    private static final String NEEDRESTART = "/etc/needrestart/conf.d/highlander.conf";
    private static final Pattern GLIBC = Pattern.compile("GLIBC_2\\.(\\d+)");

    private DebianPackage() {}

    /**
     * Writes it to a folder and returns the file.
     *
     * @param installation the folder to be packaged
     * @param work a folder for the package's parts
     */
    static Path write(Checkout checkout, String version, String architecture, Path installation, Path work, Path out)
            throws IOException {
        Path sources = checkout.home().resolve("deploy/debian");
        // A tilde sorts a snapshot before its release.
        String debianVersion = version.replace('-', '~');
        Path format = Files.writeString(work.resolve("debian-binary"), "2.0\n");
        Path control = work.resolve("control.tar.gz");
        try (TarGz tar = new TarGz(control)) {
            tar.add("./control", Files.readString(sources.resolve("control")).replace("@VERSION@", debianVersion)
                    .replace("@ARCHITECTURE@", architecture)
                    .replace("@GLIBC@", newestGlibc(installation.resolve("runtime")))
                    .replace("@SIZE@", Long.toString(kibibytes(installation))).getBytes(StandardCharsets.UTF_8),
                    TarGz.FILE);
            tar.add("./conffiles", (NEEDRESTART + "\n").getBytes(StandardCharsets.UTF_8), TarGz.FILE);
            for (String script : List.of("postinst", "prerm", "postrm")) {
                tar.add("./" + script, Files.readAllBytes(sources.resolve(script)), TarGz.PROGRAM);
            }
        }
        Path data = work.resolve("data.tar.gz");
        try (TarGz tar = new TarGz(data)) {
            tar.addAll(HOME, installation);
            for (String command : List.of("highlander", "kubectl-highlander")) {
                tar.link("./usr/bin/" + command, "../lib/highlander/bin/highlander");
            }
            for (String unit : List.of("highlander.service", "highlander-up.service")) {
                tar.add("./usr/lib/systemd/system/" + unit, installation.resolve("systemd/" + unit));
            }
            tar.add("./usr/share/bash-completion/completions/highlander",
                    installation.resolve("completions/highlander.bash"));
            tar.add("." + NEEDRESTART, installation.resolve("systemd/needrestart.conf"));
            tar.add("./usr/share/lintian/overrides/highlander", sources.resolve("lintian-overrides"));
            addDocuments(tar, checkout.home(), debianVersion);
        }
        Path file = out.resolve("highlander_" + debianVersion + "_" + architecture + ".deb");
        try (ArArchiveOutputStream ar = new ArArchiveOutputStream(
                new BufferedOutputStream(Files.newOutputStream(file)))) {
            for (Path member : List.of(format, control, data)) {
                ar.putArchiveEntry(new ArArchiveEntry(member.getFileName().toString(), Files.size(member)));
                Files.copy(member, ar);
                ar.closeArchiveEntry();
            }
        }
        return file;
    }

    private static void addDocuments(TarGz tar, Path project, String version) throws IOException {
        String copyright = Files.readString(project.resolve("NOTICE")) + """

                Highlander's licence is in /usr/share/common-licenses/Apache-2.0.
                Those of the bundled software are in licenses/THIRD-PARTY.txt.
                """;
        tar.add(DOC + "copyright", copyright.getBytes(StandardCharsets.UTF_8), TarGz.FILE);
        tar.add(DOC + "changelog.gz",
                gzip(Files.readString(project.resolve("deploy/debian/changelog")).replace("@VERSION@", version)),
                TarGz.FILE);
        tar.add(DOC + "CHANGELOG.md.gz", gzip(Files.readString(project.resolve("CHANGELOG.md"))), TarGz.FILE);
        for (String each : List.of("LICENSE", "licenses", "examples")) {
            tar.link(DOC + each, "../../../lib/highlander/" + each);
        }
    }

    /** Uses the highest compression level, as Debian's policy requires for documents. */
    private static byte[] gzip(String text) throws IOException {
        GzipParameters parameters = new GzipParameters();
        parameters.setCompressionLevel(Deflater.BEST_COMPRESSION);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GzipCompressorOutputStream(bytes, parameters)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    /** The highest glibc symbol version that a runtime's libraries require. */
    static String newestGlibc(Path runtime) throws IOException {
        int newest = 0;
        for (Path file : Folders.files(runtime)) {
            if (file.toString().endsWith(".so") || Files.isExecutable(file)) {
                newest = GLIBC.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).results()
                        .mapToInt(found -> Integer.parseInt(found.group(1))).reduce(newest, Math::max);
            }
        }
        return "2." + newest;
    }

    private static long kibibytes(Path folder) throws IOException {
        long bytes = 0;
        for (Path file : Folders.files(folder)) {
            bytes += Files.size(file);
        }
        return bytes / 1024;
    }
}
