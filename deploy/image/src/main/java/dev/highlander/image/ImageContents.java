package dev.highlander.image;

import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the image's layers. Those that rarely change come first, so that a new version is a small download. */
final class ImageContents {
    private static final FilePermissions PROGRAM = FilePermissions.fromOctalString("755");
    private static final FilePermissions FILE = FilePermissions.fromOctalString("644");
    private static final Path SHELL = Path.of("/bin/bash");
    private static final Path LOCALE = Path.of("/usr/lib/locale/C.utf8");
    private static final String OWN = "highlander-";

    private ImageContents() {}

    /** The base layer: the C library with its UTF-8 locale, and a shell for the {@code highlander} script, probes and debugging. */
    static FileEntriesLayer system(Platform platform, Path java) throws IOException, InterruptedException {
        Path shell = platform.file(SHELL).toRealPath();
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName("system");
        List<Path> programs = new ArrayList<>(Folders.files(java.resolve("lib")).stream()
                .filter(file -> file.toString().endsWith(".so")).toList());
        programs.add(java.resolve("bin/java"));
        programs.add(shell);
        for (Map.Entry<Path, Path> library : NativeLibraries.of(platform, programs, java).entrySet()) {
            add(layer, library.getValue(), library.getKey().toString(), PROGRAM);
        }
        Path locale = platform.file(LOCALE);
        for (Path file : Folders.files(locale)) {
            add(layer, file, LOCALE + "/" + locale.relativize(file), FILE);
        }
        add(layer, shell, SHELL.toString(), PROGRAM);
        return layer.build();
    }

    /** The layer with the Java runtime. */
    static FileEntriesLayer java(Path java) throws IOException {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName("java");
        for (Path file : Folders.files(java)) {
            add(layer, file, "/opt/java/" + java.relativize(file), Files.isExecutable(file) ? PROGRAM : FILE);
        }
        return layer.build();
    }

    /**
     * The layer with either Highlander's jars or the third-party ones.
     *
     * @param jars the folder that contains both
     */
    static FileEntriesLayer libraries(Path jars, boolean ours) throws IOException {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName(ours ? "highlander" : "libraries");
        for (Path jar : Folders.files(jars)) {
            if (jar.getFileName().toString().startsWith(OWN) == ours) {
                add(layer, jar, "/opt/highlander/lib/" + jar.getFileName(), FILE);
            }
        }
        if (ours) {
            addText(layer, StartupCache.classPath(jars, Path.of("/opt/highlander/lib")), "/opt/highlander/classpath");
        }
        return layer.build();
    }

    /** The layer with the start-up cache. */
    static FileEntriesLayer startup(Path cache) throws IOException {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName("startup");
        add(layer, cache, "/opt/highlander/highlander.aot", FILE);
        return layer.build();
    }

    /** The layer with the guard agent's start-up cache. */
    static FileEntriesLayer agentStartup(Path cache) throws IOException {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName("agent-startup");
        add(layer, cache, "/opt/highlander/guard.aot", FILE);
        return layer.build();
    }

    /**
     * The layer with scripts and configuration files.
     *
     * @param whole whether to include the files that a base image would provide
     */
    static FileEntriesLayer files(Checkout checkout, Platform platform, Edition edition, ReleaseImage release,
            boolean whole) throws IOException {
        Path files = checkout.home().resolve("deploy/image/files");
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName("files");
        for (Path file : Folders.files(files)) {
            String place = "/" + files.relativize(file);
            boolean command = place.contains("/bin/");
            if (whole || place.contains("highlander")) {
                add(layer, file, place, command ? PROGRAM : FILE);
            }
        }
        add(layer, platform.gate(), "/opt/highlander/highlander-gate", PROGRAM);
        add(layer, checkout.guardOptions(), "/opt/highlander/guard-options", FILE);
        add(layer, edition.options(checkout), "/opt/highlander/options", FILE);
        addText(layer, release.javaOptions(), "/opt/highlander/release");
        for (String name : List.of("LICENSE", "NOTICE")) {
            add(layer, checkout.home().resolve(name), "/opt/highlander/" + name, FILE);
        }
        if (whole) {
            // Any directory will do as the source: its files are not added.
            layer.addEntry(checkout.home(), AbsoluteUnixPath.get("/tmp"), FilePermissions.fromOctalString("777"));
        }
        return layer.build();
    }

    private static void addText(FileEntriesLayer.Builder layer, String text, String place) throws IOException {
        Path file = Files.writeString(Files.createTempFile("highlander", null), text);
        file.toFile().deleteOnExit();
        Files.setLastModifiedTime(file, FileTime.fromMillis(0)); // keeps the image reproducible
        add(layer, file, place, FILE);
    }

    /** Keeps the file's modification time, by which the {@link StartupCache} identifies it. */
    private static void add(FileEntriesLayer.Builder layer, Path file, String place, FilePermissions permissions)
            throws IOException {
        layer.addEntry(file, AbsoluteUnixPath.get(place), permissions,
                Files.getLastModifiedTime(file).toInstant().truncatedTo(ChronoUnit.SECONDS));
    }
}
