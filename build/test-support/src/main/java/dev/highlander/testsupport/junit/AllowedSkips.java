package dev.highlander.testsupport.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** The skips that CI accepts. */
record AllowedSkips(List<Entry> entries) {
    /** A class may skip tests, but only for a reason that contains this text. */
    record Entry(String className, String reason) {}

    static AllowedSkips read() {
        try (InputStream file = requireNonNull(AllowedSkips.class.getResourceAsStream("/allowed-skips.txt"))) {
            return parse(new String(file.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static AllowedSkips parse(String text) {
        return new AllowedSkips(text.lines().filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(AllowedSkips::entry).toList());
    }

    boolean allows(String className, String reason) {
        return entries.stream().anyMatch(entry -> entry.className.equals(className) && reason.contains(entry.reason));
    }

    private static Entry entry(String line) {
        String[] parts = line.split("\\|", 2);
        if (parts.length != 2 || parts[0].isBlank() || parts[1].isBlank()) {
            throw new IllegalArgumentException(
                    "allowed-skips.txt has the line '" + line + "'; expected CLASS | REASON");
        }
        return new Entry(parts[0].strip(), parts[1].strip());
    }
}
