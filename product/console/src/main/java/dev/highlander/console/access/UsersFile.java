package dev.highlander.console.access;

import dev.highlander.console.internal.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The file of {@code console.usersFile}, with {@code NAME ROLE TOKEN [JOB...]} on each line. */
public final class UsersFile {
    private static final Pattern SPACE = Pattern.compile("[ \\t]+");
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][-\\p{L}\\p{N}._@+]{0,63}");
    private static final Pattern TOKEN = Pattern.compile("[!-~]{" + TokenFile.MIN_LENGTH + ",}");
    private static final Pattern JOB = Pattern.compile("[a-z0-9][-a-z0-9]*/(\\*|[a-z0-9][-a-z0-9.]*)");

    private UsersFile() {}

    /** Throws an {@link IOException} that says what to do, if the file cannot be read. */
    static CredentialFile open(Path file) throws IOException {
        try {
            return new CredentialFile(file, (line, number) -> parse(List.of(SPACE.split(line, -1)), file, number));
        } catch (IOException e) {
            throw new IOException(
                    "`" + file + "` cannot be read; expected a file with NAME ROLE TOKEN on each line: " + e, e);
        }
    }

    /** Why the file cannot be read, or which of its lines grant nothing. Each problem names the file, and quotes none of it. */
    public static List<String> problems(Path file) {
        CredentialFile.Content content;
        try {
            content = open(file).content();
        } catch (IOException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
        List<String> problems = new ArrayList<>();
        content.problems().forEach(problem -> problems.add("in `" + file + "`, " + problem));
        problems.addAll(Credentials.merge(content.credentials()).repetitions());
        return List.copyOf(problems);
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
