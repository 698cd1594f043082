package dev.highlander.app.up;

import dev.highlander.app.internal.server.RunningUp;
import dev.highlander.resources.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/** The token of {@code up --require-token}. It is kept in the data directory, which pods do not see. */
final class ConsoleToken {
    private static final int BYTES = 32;

    private ConsoleToken() {}

    /** Adds the flag that names the token file, and creates the file if it is missing. */
    static Map<String, String> addTo(Map<String, String> flags, DataDirectory directory) throws IOException {
        Path file = directory.resolve(RunningUp.TOKEN_FILE);
        if (!Files.exists(file) || Files.size(file) == 0) {
            byte[] token = new byte[BYTES];
            new SecureRandom().nextBytes(token);
            Files.writeString(file, HexFormat.of().formatHex(token) + "\n");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        Map<String, String> all = new HashMap<>(flags);
        all.put(Setting.CONSOLE_OPERATE_TOKENS.flag(), file.toString());
        return all;
    }
}
