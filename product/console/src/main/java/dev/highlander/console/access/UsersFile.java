package dev.highlander.console.access;

import dev.highlander.console.internal.Caller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of {@code console.usersFile}, with {@code NAME ROLE TOKEN [JOB...]} on each line. Lines that begin with
 * {@code #} are ignored.
 *
 * <p>The file is reloaded when it changes. If it becomes unreadable, the previous users stay. An invalid line grants
 * nothing, and is reported without its text, any word of which may be a token. Thread-safe.
 */
final class UsersFile {
    private static final Logger log = LoggerFactory.getLogger(UsersFile.class);
    private static final Pattern SPACE = Pattern.compile("[ \\t]+");
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][-\\p{L}\\p{N}._@+]{0,63}");
    private static final Pattern TOKEN = Pattern.compile("[!-~]{" + TokenFile.MIN_LENGTH + ",}");
    private static final Pattern JOB = Pattern.compile("[a-z0-9][-a-z0-9]*/(\\*|[a-z0-9][-a-z0-9.]*)");
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final Path file;
    // Guarded by this.
    private List<Credential> credentials;
    /** Null while the file is unreadable. */
    private @Nullable FileStamp read;

    /** Throws an {@link IOException} that says what to do, if the file cannot be read. */
    UsersFile(Path file) throws IOException {
        this.file = file;
        try {
            this.read = FileStamp.of(file);
            this.credentials = read(file);
        } catch (IOException e) {
            throw new IOException("`" + file + "` cannot be read; expected a file with NAME ROLE TOKEN on each line: "
                    + e, e);
        }
    }

    /** The valid lines, in their order. */
    synchronized List<Credential> credentials() {
        try {
            FileStamp now = FileStamp.of(file);
            if (!now.equals(read)) {
                credentials = read(file);
                read = now;
                log.info("event=users-read file=\"{}\" users={}", file, credentials.size());
            }
        } catch (IOException e) {
            if (read != null) {
                log.warn("event=users-not-read file=\"{}\"; keeping the previous users", file, e);
                read = null;
            }
        }
        return credentials;
    }

    private static List<Credential> read(Path file) throws IOException {
        // Unlike Files.readString, this lets a malformed byte spoil only its own line.
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        List<String> lines = text.replaceFirst("^" + BYTE_ORDER_MARK, "").lines().map(String::strip).toList();
        List<Credential> valid = new ArrayList<>();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                valid.add(parse(List.of(SPACE.split(line, -1)), file, number));
            } catch (IllegalArgumentException e) {
                log.warn("event=user-ignored file=\"{}\" line={} problem=\"{}\"", file, number, e.getMessage());
            }
        }
        return List.copyOf(valid);
    }

    private static Credential parse(List<String> words, Path file, int line) {
        require(words.size() >= 3, "expected NAME ROLE TOKEN, and for the role run its jobs");
        require(NAME.matcher(words.get(0)).matches(),
                "expected a name of at most 64 letters, digits and -._@+ as the first word");
        Role role = switch (words.get(1)) {
            case "read" -> Role.READ;
            case "operate" -> Role.OPERATE;
            case "run" -> Role.RUN;
            default -> throw new IllegalArgumentException("expected read, operate or run as the second word");
        };
        require(TOKEN.matcher(words.get(2)).matches(), "expected a token of at least " + TokenFile.MIN_LENGTH
                + " ASCII characters as the third word; make one with: openssl rand -hex 32");
        List<String> jobs = words.subList(3, words.size());
        if (role == Role.RUN) {
            require(!jobs.isEmpty() && jobs.stream().allMatch(JOB.asMatchPredicate()),
                    "expected one or more jobs after the token, each as NAMESPACE/NAME or NAMESPACE/*");
        } else {
            require(jobs.isEmpty(), "expected nothing after the token, because only the role run takes jobs");
        }
        return new Credential(words.get(2), new Caller(words.get(0), role, jobs), file, line);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
