package dev.highlander.workloads.controller;

import dev.highlander.host.EnvFileSyntax;
import dev.highlander.resources.Workload;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the {@code envFile} of host programs before an edit or a restart stops them. A file that is missing or unreadable here passes,
 * because the program may run on another machine, or as another user.
 */
public final class LocalEnvFiles {
    private LocalEnvFiles() {}

    /** One problem for each file with which these workloads could not start. Suspended ones do not count. */
    public static List<String> problems(List<Workload> workloads) {
        Set<String> seen = new HashSet<>();
        List<String> problems = new ArrayList<>();
        for (Workload workload : workloads) {
            String file = workload.spec().filter(spec -> !spec.template().suspend())
                    .flatMap(spec -> spec.template().envFile()).orElse(null);
            if (file != null && seen.add(file)) {
                check(file).ifPresent(problems::add);
            }
        }
        return problems;
    }

    private static Optional<String> check(String name) {
        String source = "envFile " + name;
        // Unlike Path, File accepts a name that the locale cannot encode.
        File file = new File(name);
        if (!file.isFile() || !file.canRead()) {
            return Optional.empty();
        }
        try (InputStream in = new FileInputStream(file)) {
            byte[] bytes = in.readNBytes(EnvFileSyntax.MAX_BYTES + 1);
            if (bytes.length > EnvFileSyntax.MAX_BYTES) {
                return Optional.of(source + " is larger than 100 KiB; pass large values in files of their own");
            }
            var _ = EnvFileSyntax.parse(source, new String(bytes, StandardCharsets.UTF_8));
            return Optional.empty();
        } catch (EnvFileSyntax.SyntaxException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return Optional.of(source + " cannot be read: " + e.getMessage());
        }
    }
}
