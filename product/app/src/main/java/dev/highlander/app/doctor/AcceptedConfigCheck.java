package dev.highlander.app.doctor;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.AcceptedConfig;
import dev.highlander.resources.config.LoadedConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Checks whether the {@code up} on a data directory has accepted its config file as it is now. */
record AcceptedConfigCheck(Path dataDirectory, Path file) implements Check {
    @Override
    public List<Finding> run() {
        AcceptedConfig accepted = new AcceptedConfig(dataDirectory);
        Path copy = accepted.path();
        if (!Files.exists(copy)) {
            return List
                    .of(Finding.skip("up has no copy of " + file, "`highlander status` shows whether it is accepted"));
        }
        if (accepted.matches(file)) {
            return List.of(Finding.ok(file + " is accepted"));
        }
        try {
            LoadedConfig loaded = Configuration.load(file, Map.of());
            return List.of(Finding.warn(
                    file + (loaded.files().include().isPresent() ? ", or one that it includes," : "")
                            + " differs from the last accepted file, " + copy,
                    "`highlander status` shows whether it is rejected, and why"));
        } catch (UserError e) {
            return List.of(
                    Finding.warn("the config file is rejected, and the last accepted one is in use: " + e.getMessage(),
                            "correct it; the accepted one is " + copy));
        }
    }
}
