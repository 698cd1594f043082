package dev.highlander.controlplane.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures disk usage with {@code du}, which counts blocks. That matters because log files are sparse. */
final class DiskUse {
    private static final int KIBIBYTE = 1024;

    private DiskUse() {}

    /** Returns the bytes used by each existing directory. Slow if there are many files. */
    static Map<Path, Long> of(Collection<Path> directories) throws IOException {
        List<String> command = new ArrayList<>(List.of("du", "-s", "-k"));
        directories.stream().filter(Files::isDirectory).map(Path::toString).forEach(command::add);
        Map<Path, Long> sizes = new HashMap<>();
        if (command.size() == 3) {
            return sizes;
        }
        // Discard the errors about files that are deleted during the scan.
        Process du = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (BufferedReader lines = du.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int tab = line.indexOf('\t');
                if (tab > 0) {
                    sizes.put(Path.of(line.substring(tab + 1)), Long.parseLong(line.substring(0, tab)) * KIBIBYTE);
                }
            }
        }
        return sizes;
    }
}
