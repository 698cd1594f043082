package dev.highlander.app.controller.console;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.RunningUp;
import dev.highlander.console.ConsoleSettings;
import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.console.access.SignOutStore;
import dev.highlander.console.access.TokenFile;
import dev.highlander.console.access.UsersFile;
import dev.highlander.resources.config.HighlanderConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Derives the console's address, TLS and authentication from the configuration. */
public final class ConsoleEntrance {
    private ConsoleEntrance() {}

    /**
     * Reads the files that a configuration names.
     *
     * @throws UserError if one can't be used
     */
    public static ConsoleSettings settings(HighlanderConfig config, SignOutStore signOuts, InstantSource clock) {
        HighlanderConfig.Console console = config.console();
        return new ConsoleSettings(console.bind(), config.port(), config.metrics().port(), config.metrics().path(),
                console.guarded() ? access(console, signOuts, clock) : Access.OWN_ACCOUNT,
                console.tlsDir().map(folder -> tls(folder, console.clientCa())));
    }

    /** What is wrong with the users file, if the configuration names one. */
    public static List<String> usersFileProblems(HighlanderConfig config) {
        List<String> problems = config.console().users().map(UsersFile::problems).orElse(List.of());
        return problems.stream().map(problem -> "console.usersFile: " + problem).toList();
    }

    private static Access access(HighlanderConfig.Console console, SignOutStore signOuts, InstantSource clock) {
        List<TokenFile> tokens = new ArrayList<>();
        console.readTokens().ifPresent(file -> tokens.add(tokens("console.readTokenFile", Role.READ, file)));
        console.operateTokens().ifPresent(file -> tokens.add(tokens("console.operateTokenFile", Role.OPERATE, file)));
        console.tokenDir().ifPresent(folder -> {
            tokens.add(tokens("console.tokenDir", Role.READ, folder.resolve("read")));
            tokens.add(tokens("console.tokenDir", Role.OPERATE, folder.resolve("operate")));
        });
        console.localToken().ifPresent(file -> tokens.add(localToken(file)));
        try {
            return Access.by(tokens, console.users(), console.openMetrics(), signOuts, clock);
        } catch (IOException e) {
            throw new UserError("console.usersFile: " + e.getMessage());
        }
    }

    private static TokenFile tokens(String key, Role role, Path file) {
        try {
            return TokenFile.open(role, file);
        } catch (IOException e) {
            throw new UserError(key + ": " + e.getMessage());
        }
    }

    private static TokenFile localToken(Path file) {
        try {
            return TokenFile.open(Role.OPERATE, file, RunningUp.TOKEN_FILE);
        } catch (IOException e) {
            throw new UserError("--require-token: " + e.getMessage());
        }
    }

    private static ConsoleSettings.Tls tls(Path folder, Optional<Path> clientCa) {
        try {
            return new ConsoleSettings.Tls(RenewedTls.open(folder, clientCa), clientCa.isPresent());
        } catch (IOException e) {
            throw new UserError("console.tlsDir or console.clientCA: " + e.getMessage());
        }
    }

    /** The flags that give another process the same console settings. */
    public static List<String> flags(HighlanderConfig.Console console) {
        List<String> flags = new ArrayList<>(List.of("--console-bind", console.bind(),
                "--console-open-metrics=" + console.openMetrics()));
        console.readTokens().ifPresent(file -> flags.addAll(List.of("--console-read-token-file", file.toString())));
        console.operateTokens()
                .ifPresent(file -> flags.addAll(List.of("--console-operate-token-file", file.toString())));
        console.tokenDir().ifPresent(folder -> flags.addAll(List.of("--console-token-dir", folder.toString())));
        console.localToken().ifPresent(file -> flags.addAll(List.of("--console-local-token-file", file.toString())));
        console.users().ifPresent(file -> flags.addAll(List.of("--console-users-file", file.toString())));
        console.tlsDir().ifPresent(folder -> flags.addAll(List.of("--console-tls-dir", folder.toString())));
        console.clientCa().ifPresent(file -> flags.addAll(List.of("--console-client-ca", file.toString())));
        return flags;
    }

    /** The console's URL, with a trailing slash. */
    public static String url(HighlanderConfig.Console console, int port) {
        String host = switch (console.bind()) {
            // The wildcard address includes loopback.
            case "0.0.0.0", "0:0:0:0:0:0:0:0" -> "127.0.0.1";
            default -> console.bind().contains(":") ? "[" + console.bind() + "]" : console.bind();
        };
        return (console.tlsDir().isPresent() ? "https://" : "http://") + host + ":" + port + "/";
    }
}
