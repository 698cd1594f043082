package dev.highlander.app.cli.data;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.UserError;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a running {@code up} publishes in its data directory. The file counts only while that process locks it, because
 * afterwards any user may listen on the console's port, and must not be sent the token.
 *
 * @param console the console's URL, with a trailing slash
 */
public record RunningUp(URI console, Optional<Path> configFile) {
    /** The file of {@code up --require-token} in the data directory. */
    public static final String TOKEN_FILE = "console-token";
    private static final Logger LOG = LoggerFactory.getLogger(RunningUp.class);
    private static final String FILE = "up.properties";

    /** Publishes it until the result is closed. The caller holds the directory's lock. A failure is only logged: programs must also run with a full disk. */
    public Closeable publish(Path dataDirectory) {
        Properties values = new Properties();
        values.setProperty("console", console.toString());
        configFile.ifPresent(file -> values.setProperty("configFile", file.toAbsolutePath().toString()));
        Closing closing = new Closing();
        try {
            FileChannel channel = closing.add(FILE, FileChannel.open(dataDirectory.resolve(FILE),
                    StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING));
            values.store(Channels.newOutputStream(channel), null);
            channel.lock();
        } catch (IOException e) {
            LOG.warn("cannot publish the console's address, so commands need --port and --token-file error=\"{}\"",
                    e.toString());
        }
        return closing::close;
    }

    /** Empty if no {@code up} runs on the directory, or if this user may not read it. */
    public static Optional<RunningUp> in(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        if (!Files.isReadable(file)) {
            return Optional.empty();
        }
        try (FileChannel channel = FileChannel.open(file)) {
            if (!isLocked(channel)) {
                return Optional.empty();
            }
            Properties values = new Properties();
            values.load(Channels.newInputStream(channel));
            return Optional.of(new RunningUp(URI.create(values.getProperty("console", "")),
                    Optional.ofNullable(values.getProperty("configFile")).map(Path::of)));
        } catch (IOException e) {
            throw new UserError("cannot read " + file + ": " + e.getMessage());
        }
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException _) {
            return true; // by this process
        }
    }
}
