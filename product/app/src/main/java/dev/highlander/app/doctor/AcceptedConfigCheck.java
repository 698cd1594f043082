package dev.highlander.app.doctor;

import dev.highlander.app.Configuration;
import dev.highlander.app.UserError;
import dev.highlander.app.internal.server.AcceptedConfig;
import dev.highlander.resources.config.ConfigReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Checks whether the {@code up} on a data directory has accepted its config file as it is now. */
record AcceptedConfigCheck(Path dataDirectory, Path file) implements Check {
    @Override
    public List<Finding> run() {
        Path copy = new AcceptedConfig(dataDirectory).path();
        if (!Files.exists(copy)) {
            return List
                    .of(Finding.skip("up has no copy of " + file, "`highlander status` shows whether it is accepted"));
        }
        if (ConfigReader.digest(file).equals(ConfigReader.digest(copy))) {
            return List.of(Finding.ok(file + " is accepted"));
        }
        try {
            var _ = Configuration.load(file, Map.of());
            return List.of(Finding.warn(file + " differs from the last accepted file, " + copy,
                    "`highlander status` shows whether it is rejected, and why"));
        } catch (UserError e) {
            return List.of(
                    Finding.warn("the config file is rejected, and the last accepted one is in use: " + e.getMessage(),
                            "correct it; the accepted one is " + copy));
        }
    }
}
