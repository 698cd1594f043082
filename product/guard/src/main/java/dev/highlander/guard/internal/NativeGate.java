package dev.highlander.guard.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/** The program {@code highlander-gate}, which the build compiles into this jar if it finds a C compiler. */
public final class NativeGate {
    /** What to tell a user who needs the gate when it is not {@link #isBuilt built}. */
    public static final String NOT_BUILT = "Highlander was built without its gate, which needs Linux, a C compiler and the static C library."
            + " Install them (Debian: gcc libc6-dev; Fedora: gcc glibc-static), run `mvn clean` in the checkout, and start again";
    private static final String RESOURCE = "highlander-gate";

    private NativeGate() {}

    /** Whether this jar has the program. */
    public static boolean isBuilt() {
        return NativeGate.class.getResource(RESOURCE) != null;
    }

    /** Writes the program to a file, which may be running. */
    public static void install(Path file) throws IOException {
        try (InputStream program = NativeGate.class.getResourceAsStream(RESOURCE)) {
            if (program == null) {
                throw new IOException(NOT_BUILT);
            }
            Path next = file.resolveSibling(file.getFileName() + ".next");
            Files.copy(program, next, StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
