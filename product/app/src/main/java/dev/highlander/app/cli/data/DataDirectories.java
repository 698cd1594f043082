package dev.highlander.app.cli.data;

import dev.highlander.app.cli.HomeDirectory;
import dev.highlander.app.cli.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a command looks for this machine's cluster if it is given none.
 *
 * @param own the user's default data directory
 * @param unit that of the systemd unit {@code highlander-up}
 */
public record DataDirectories(Path own, Path unit) {
    public static DataDirectories current() {
        return of(HomeDirectory.current());
    }

    public static DataDirectories of(HomeDirectory home) {
        return new DataDirectories(home.data(), Path.of("/var/lib/highlander-up"));
    }

    /**
     * The unit's if it belongs to this user, who either has no own directory or runs only the unit. Root does not use another account's
     * unasked: its kubeconfig could run commands, and it could not read the files that root writes.
     */
    public Path preferred() {
        return ownsUnit() && (!Files.exists(own) || runningUnit().isPresent()) ? unit : own;
    }

    /** The kubeconfig in the preferred directory, if there is one. */
    public Optional<Path> kubeconfig() {
        return Optional.of(preferred().resolve("kubeconfig")).filter(Files::isReadable);
    }

    /** The unit's {@code up}, unless this user may not read its directory or runs an {@code up} of their own. */
    public Optional<RunningUp> runningUnit() {
        return RunningUp.in(unit).filter(_ -> RunningUp.in(own).isEmpty());
    }

    private boolean ownsUnit() {
        try {
            return Files.isDirectory(unit) && Files.getOwner(unit).getName().equals(System.getProperty("user.name"));
        } catch (IOException e) {
            throw new UserError("cannot read the owner of " + unit + ": " + e.getMessage());
        }
    }
}
