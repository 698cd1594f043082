package dev.highlander.console.access;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Merges the users file and the token files, so that each token has one meaning. Thread-safe. */
final class Credentials {
    private static final Logger log = LoggerFactory.getLogger(Credentials.class);
    /** A pipeline's token stays limited wherever else it stands. Otherwise the higher role counts. */
    private static final List<Role> PRECEDENCE = List.of(Role.RUN, Role.OPERATE, Role.READ);
    private static final int MAX_LISTED_REPETITIONS = 20;

    private final List<CredentialFile> files;
    private final InstantSource clock;
    private final Sessions sessions;
    // Guarded by this.
    private List<Credential> lines;
    private Merged merged = new Merged(Map.of(), List.of());

    /** The line that counts for each token's digest, and messages about the first lines that are ignored for it. */
    record Merged(Map<String, Credential> byToken, List<String> repetitions) {}

    Credentials(List<CredentialFile> files, InstantSource clock, Sessions sessions) {
        this.files = List.copyOf(files);
        this.clock = clock;
        this.sessions = sessions;
        this.lines = read(files, clock.instant());
        use(merge(lines));
    }

    /**
     * One credential for each token that is valid now. A token that has gone loses its sessions, so that they stay ended if
     * it is put back. So does one that has come, because it may have been removed while this process was down.
     */
    synchronized Collection<Credential> current() {
        List<Credential> now = read(files, clock.instant());
        if (!now.equals(lines)) {
            Merged next = merge(now);
            List<Credential> changed = new ArrayList<>(missingIn(next, merged));
            changed.addAll(missingIn(merged, next));
            sessions.endAllOf(changed);
            lines = now;
            use(next);
        }
        return merged.byToken().values();
    }

    /** Of several lines with the same token and role, the first counts. */
    static Merged merge(List<Credential> lines) {
        List<Credential> sorted = new ArrayList<>(lines);
        sorted.sort(Comparator.comparingInt(line -> PRECEDENCE.indexOf(line.caller().role())));
        Map<String, Credential> byToken = new LinkedHashMap<>();
        List<String> repetitions = new ArrayList<>();
        for (Credential line : sorted) {
            Credential used = byToken.putIfAbsent(HexFormat.of().formatHex(line.digest()), line);
            if (used != null && !used.caller().equals(line.caller()) && repetitions.size() < MAX_LISTED_REPETITIONS) {
                repetitions.add(line.place() + " is ignored, because " + used.place() + " gives its token the role "
                        + used.caller().role() + "; give each line a token of its own");
            }
        }
        return new Merged(byToken, repetitions);
    }

    private synchronized void use(Merged next) {
        for (String repetition : next.repetitions()) {
            if (!merged.repetitions().contains(repetition)) {
                log.warn("event=token-repeated problem=\"{}\"", repetition);
            }
        }
        merged = next;
    }

    private static List<Credential> read(List<CredentialFile> files, Instant now) {
        List<Credential> all = new ArrayList<>();
        files.forEach(file -> all.addAll(file.credentials(now)));
        return all;
    }

    private static List<Credential> missingIn(Merged some, Merged others) {
        return others.byToken().entrySet().stream().filter(entry -> !some.byToken().containsKey(entry.getKey()))
                .map(Map.Entry::getValue).toList();
    }
}
