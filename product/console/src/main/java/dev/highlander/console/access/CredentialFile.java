package dev.highlander.console.access;

import dev.highlander.io.FileText;
import dev.highlander.tls.ReloadingFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with a credential on each line, which is reloaded when it changes. Lines that begin with {@code #} are ignored.
 *
 * <p>An invalid line grants nothing, and does not keep the removal of another line from taking effect. It is reported
 * without its text, any word of which may be a token. Thread-safe.
 */
final class CredentialFile {
    static final int MAX_BYTES = 1 << 20;
    /** How long the previous lines count while the file is unreadable, as when a tool replaces it. */
    static final Duration GRACE = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(CredentialFile.class);
    private static final int MAX_LISTED_PROBLEMS = 20;

    private final Path file;
    // Guarded by this.
    private final ReloadingFiles<Content> reloading;
    private List<String> logged = List.of();
    private @Nullable Instant unreadableSince;

    /** The syntax of a line. */
    interface Format {
        /** Throws an {@link IllegalArgumentException} that says what it expects, and quotes nothing. */
        Credential parse(String line, int number);
    }

    /** The valid lines in their order, and the problems of the first invalid ones, each after its place. */
    record Content(List<Credential> credentials, List<String> problems) {}

    CredentialFile(Path file, Format format) throws IOException {
        this.file = file;
        this.reloading = new ReloadingFiles<>(List.of(file), () -> read(file, format), new ReloadLog(file));
    }

    synchronized Content content() {
        return reloading.content();
    }

    /** The credentials that are valid now. It logs each new problem once. */
    synchronized List<Credential> credentials(Instant now) {
        if (reloading.refresh()) {
            unreadableSince = null;
        } else if (unreadableSince == null) {
            unreadableSince = now;
        } else if (Duration.between(unreadableSince, now).abs().compareTo(GRACE) >= 0) {
            return List.of();
        }
        for (String problem : content().problems()) {
            if (!logged.contains(problem)) {
                log.warn("event=credential-ignored file=\"{}\" problem=\"{}\"", file, problem);
            }
        }
        logged = content().problems();
        return content().credentials();
    }

    private static Content read(Path file, Format format) throws IOException {
        List<String> lines = readText(file).lines().map(String::strip).toList();
        List<Credential> valid = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        int invalid = 0;
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                valid.add(format.parse(line, number));
            } catch (IllegalArgumentException e) {
                if (++invalid <= MAX_LISTED_PROBLEMS) {
                    problems.add("line " + number + " grants nothing: " + e.getMessage());
                }
            }
        }
        if (invalid > MAX_LISTED_PROBLEMS) {
            problems.add((invalid - MAX_LISTED_PROBLEMS) + " more lines grant nothing");
        }
        return new Content(List.copyOf(valid), List.copyOf(problems));
    }

    private static String readText(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("it is larger than the limit of 1 MiB");
            }
            return FileText.decode(bytes);
        }
    }

    private record ReloadLog(Path file) implements ReloadingFiles.Listener<Content> {
        @Override
        public void reloaded(Content content) {
            log.info("event=credentials-read file=\"{}\" valid={}", file, content.credentials().size());
        }

        @Override
        public void failed(Content kept, IOException reason) {
            log.warn("event=credentials-not-read file=\"{}\" error=\"{}\"; its previous lines count for {} s more",
                    file,
                    reason.toString(), GRACE.toSeconds());
        }
    }
}
