package dev.highlander.server.node;

import dev.highlander.io.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets this JVM start programs after Java has been updated in place.
 *
 * <p>Java starts each process through {@code lib/jspawnhelper}, which refuses a JVM of another version. So this class
 * keeps that file open, and points Java to the open file. The launch mechanism {@code FORK} needs no helper, but each
 * start then costs a page fault for every page of the young generation.
 */
final class SpawnHelper {
    private static final Logger LOG = LoggerFactory.getLogger(SpawnHelper.class);
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    /** Never closed. */
    private static @Nullable InputStream pinned;

    private SpawnHelper() {}

    /** Needs the launcher's {@code --add-opens}. Does nothing if the user has chosen a launch mechanism. */
    static synchronized void pin() {
        if (pinned != null || System.getProperty("jdk.lang.Process.launchMechanism") != null
                || !Process.class.getModule().isOpen("java.lang", SpawnHelper.class.getModule())) {
            return;
        }
        try {
            Path helper = Path.of(System.getProperty("java.home"), "lib", "jspawnhelper").toRealPath();
            pinned = Files.newInputStream(helper);
            Field field = Class.forName("java.lang.ProcessImpl").getDeclaredField("helperpath");
            field.setAccessible(true);
            // The field is final, and holds a C string that is longer than this one.
            byte[] path = (descriptorOf(helper) + "\0").getBytes(StandardCharsets.US_ASCII);
            System.arraycopy(path, 0, field.get(null), 0, path.length);
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            LOG.warn("after an update of Java, restart Highlander, or no program starts error=\"{}\"", e.toString());
        }
    }

    private static Path descriptorOf(Path file) throws IOException {
        for (String number : FileTree.names(DESCRIPTORS)) {
            try {
                if (Files.readSymbolicLink(DESCRIPTORS.resolve(number)).equals(file)) {
                    return DESCRIPTORS.resolve(number);
                }
            } catch (NoSuchFileException _) {
                // It was closed after the listing.
            }
        }
        throw new IOException(file + " is not among " + DESCRIPTORS);
    }
}
