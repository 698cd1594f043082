package dev.highlander.console.access;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Merges the users file and the token files, so that each token has one meaning. Thread-safe. */
final class Credentials {
    private static final Logger log = LoggerFactory.getLogger(Credentials.class);
    /** A pipeline's token stays limited wherever else it stands. Otherwise the higher role counts. */
    private static final List<Role> PRECEDENCE = List.of(Role.RUN, Role.OPERATE, Role.READ);

    private final List<Supplier<List<Credential>>> files;
    // Guarded by this.
    private List<Credential> lines = List.of();
    private List<Credential> merged = List.of();

    /** Of several lines with the same token and role, the first counts. */
    Credentials(List<Supplier<List<Credential>>> files) {
        this.files = List.copyOf(files);
        List<Credential> _ = current(); // reports conflicts at the start
    }

    /** One credential for each token that is valid now. */
    synchronized List<Credential> current() {
        List<Credential> now = new ArrayList<>();
        files.forEach(file -> now.addAll(file.get()));
        if (!now.equals(lines)) {
            lines = now;
            merged = merge(now);
        }
        return merged;
    }

    private static List<Credential> merge(List<Credential> lines) {
        List<Credential> sorted = new ArrayList<>(lines);
        sorted.sort(Comparator.comparingInt(line -> PRECEDENCE.indexOf(line.caller().role())));
        Map<String, Credential> byToken = new LinkedHashMap<>();
        for (Credential line : sorted) {
            Credential used = byToken.putIfAbsent(HexFormat.of().formatHex(line.digest()), line);
            if (used != null && !used.caller().equals(line.caller())) {
                log.warn("event=token-repeated used=\"{}\" role={} ignored=\"{}\"; give each line a token of its own",
                        used.place(), used.caller().role(), line.place());
            }
        }
        return List.copyOf(byToken.values());
    }
}
