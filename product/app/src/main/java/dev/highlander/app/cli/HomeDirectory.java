package dev.highlander.app.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * What {@code ~} means in default paths. Java's {@code user.home} ignores {@code $HOME}, and releases up to 0.5.0 kept their data there.
 *
 * @param home {@code $HOME}
 * @param account the home directory in the user database
 */
public record HomeDirectory(Path home, Path account) {
    /** The home directories of this process. */
    public static HomeDirectory current() {
        return of(System.getenv(), Path.of(System.getProperty("user.home")));
    }

    /** An unset, empty or relative {@code HOME} stands for the account's. */
    public static HomeDirectory of(Map<String, String> environment, Path account) {
        Path home = Path.of(environment.getOrDefault("HOME", ""));
        return new HomeDirectory(home.isAbsolute() ? home : account, account);
    }

    /** A path in {@code $HOME}, unless it exists only in the account's home. */
    public Path resolve(String name) {
        return (!Files.exists(home.resolve(name)) && Files.exists(account.resolve(name)) ? account : home)
                .resolve(name);
    }

    /** The embedded cluster's default data directory. */
    public Path data() {
        return resolve(".highlander");
    }
}
