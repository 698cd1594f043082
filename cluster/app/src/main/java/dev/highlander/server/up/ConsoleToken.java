package dev.highlander.server.up;

import dev.highlander.app.cli.data.PrivateFiles;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The token of {@code up --require-token}. It is kept in the data directory, which pods do not see.
 *
 * <p>As the only credential, it lasts. Beside others it is renewed at each start, because a team may have shared it
 * before it got tokens of its own, and releases up to 0.9.0 stopped accepting it then.
 */
final class ConsoleToken {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleToken.class);
    private static final int BYTES = 32;

    private ConsoleToken() {}

    /**
     * Prepares the token file, and adds the flag that names it.
     *
     * @param configured the console's settings without this token
     */
    static Map<String, String> addTo(Map<String, String> flags, Path file, HighlanderConfig.Console configured)
            throws IOException {
        if (isConfigured(file, configured)) {
            return flags; // its tokens keep the role that the configuration gives them
        }
        if (configured.guarded()) {
            try {
                write(file);
            } catch (IOException e) {
                // Programs must also start with a full disk.
                LOG.warn("cannot renew the console's token, so only the configured credentials are valid"
                        + " file=\"{}\" error=\"{}\"", file, e.toString());
                return flags;
            }
        } else if (!Files.exists(file) || Files.size(file) == 0) {
            write(file);
        }
        Map<String, String> all = new HashMap<>(flags);
        all.put(Setting.CONSOLE_LOCAL_TOKEN.flag(), file.toString());
        return all;
    }

    /** Whether the configuration names the file itself, perhaps through a link. */
    private static boolean isConfigured(Path file, HighlanderConfig.Console configured) throws IOException {
        List<Path> others = new ArrayList<>();
        configured.readTokens().ifPresent(others::add);
        configured.operateTokens().ifPresent(others::add);
        configured.users().ifPresent(others::add);
        configured.tokenDir()
                .ifPresent(folder -> others.addAll(List.of(folder.resolve("read"), folder.resolve("operate"))));
        for (Path other : others) {
            if (Files.exists(file) && Files.exists(other) && Files.isSameFile(file, other)) {
                return true;
            }
        }
        return false;
    }

    private static void write(Path file) throws IOException {
        byte[] token = new byte[BYTES];
        new SecureRandom().nextBytes(token);
        PrivateFiles.replace(file, (HexFormat.of().formatHex(token) + "\n").getBytes(StandardCharsets.US_ASCII));
    }
}
