package dev.highlander.guard.gate;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The two files through which agent and gate talk. In a pod they are on two memory volumes, each writable by one side. */
public record GateFiles(Path grantFile, Path statusFile) implements Gate {
    private static final int LONGEST_STATUS = 256;

    @Override
    public Optional<GateStatus> status() throws IOException {
        // The guarded program can write there: it must not make the agent read another file, or block on a pipe.
        if (!Files.isRegularFile(statusFile, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(statusFile, LinkOption.NOFOLLOW_LINKS)) {
            return GateStatus.parse(new String(in.readNBytes(LONGEST_STATUS), StandardCharsets.ISO_8859_1));
        }
    }

    @Override
    public void grant(Grant grant) throws IOException {
        Path next = grantFile.resolveSibling(grantFile.getFileName() + ".next");
        Files.writeString(next, grant.line());
        Files.move(next, grantFile, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * The arguments of {@code gate.sh} before the command.
     *
     * @param grace how long the program has after SIGTERM while the lease holds; zero for no limit
     */
    public List<String> arguments(Duration leaseDuration, Duration grace) {
        return List.of(grantFile.toString(), statusFile.toString(), Long.toString(leaseDuration.toMillis() / 100),
                Long.toString(grace.toMillis() / 10));
    }
}
