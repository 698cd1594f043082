package dev.highlander.app.guard;

import dev.highlander.guard.internal.NativeGate;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The archive's launcher and the gate, on this test's JDK and class path. */
final class LockInstallation {
    private LockInstallation() {}

    /** Returns the directory that has {@code highlander}. */
    static Path install(Path home) throws IOException {
        for (String file : new String[]{"bin/highlander", "lib/jvm-options.sh"}) {
            Files.createDirectories(home.resolve(file).getParent());
            Files.copy(Path.of("../../deploy/archive", file), home.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createSymbolicLink(home.resolve("runtime"), Path.of(System.getProperty("java.home")));
        NativeGate.install(home.resolve("lib/highlander-gate"));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH,
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> Path.of(entry).toUri().toString()).collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(home.resolve("lib/all.jar")), manifest).close();
        return home.resolve("bin");
    }
}
