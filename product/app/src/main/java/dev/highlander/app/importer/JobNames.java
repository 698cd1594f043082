package dev.highlander.app.importer;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the jobs of a crontab, because alerts and the console show only names. A job is named after its program, and
 * after the task of a program that can run any, as in {@code manage-clearsessions}. Where several jobs get one name, the
 * first words in which they differ are added.
 */
final class JobNames {
    private static final int MAX_ADDED_WORDS = 2;
    /** The script of {@code bash -c '…'} or {@code su -c "…"}. */
    private static final Pattern INNER_SCRIPT = Pattern
            .compile("(?:^|[\\s/])(?:(?:ba|da|k|z)?sh|su|flock)\\s[^'\";&|]{0,200}?-l?c\\s+(['\"])(.*)\\1");
    /** Launchers and their operands that {@link CrontabCommand#name} would take for the program. */
    private static final Pattern LAUNCHER = Pattern.compile(
            "(?<!\\S)(?:\\S*/)?(?:bundle exec|(?:poetry|pipenv|uv) run|sudo -u \\S+|flock(?: -?\\w+){0,4} /\\S+|perl -e 'sleep[^']*')(?=\\s)");
    private static final Pattern DISCARDED_OUTPUT = Pattern.compile("[12&]?>>?\\s*(&[12]|/dev/null)");

    /** Programs whose arguments, or else whose folder, say what the job does. */
    private static final Set<String> GENERIC = Set.of("artisan", "console", "cron", "curl", "echo", "index", "main",
            "make", "manage", "rails", "rake", "run", "wget", "wp");
    private static final Set<String> FILLERS = Set.of("bin", "html", "http", "https", "public", "www");

    private JobNames() {}

    /** The names by the commands' keys. Jobs that these words do not tell apart get the same name. */
    static Map<Integer, String> of(Map<Integer, CrontabCommand> commands) {
        Map<Integer, String> names = new HashMap<>();
        Map<Integer, Set<String>> words = new HashMap<>();
        commands.forEach((key, command) -> {
            Matcher inner = INNER_SCRIPT.matcher(command.text());
            String text = LAUNCHER.matcher(inner.find() ? inner.group(2) : command.text()).replaceAll("");
            String program = new CrontabCommand(text, "").name();
            names.put(key, GENERIC.contains(program) ? withTask(program, text) : program);
            words.put(key, wordsFrom(program, text));
        });
        for (int round = 0; round < MAX_ADDED_WORDS; round++) {
            Map<String, Set<String>> sharedWords = new HashMap<>();
            names.forEach((key, name) -> {
                Set<String> own = requireNonNull(words.get(key));
                sharedWords.computeIfAbsent(name, _ -> new LinkedHashSet<>(own)).retainAll(own);
            });
            names.replaceAll((key, name) -> {
                for (String word : requireNonNull(words.get(key))) {
                    if (!requireNonNull(sharedWords.get(name)).contains(word)) {
                        return CrontabCommand.asName(name + "-" + word);
                    }
                }
                return name;
            });
        }
        return names;
    }

    /** Adds the first word after the program that tells something, or else the last before it. */
    private static String withTask(String program, String text) {
        List<String> words = words(text.split("\\d?>|\\|", 2)[0]);
        int position = words.indexOf(program);
        List<String> candidates = new ArrayList<>(words.subList(position + 1, words.size()));
        candidates.addAll(words.subList(0, Math.max(0, position)).reversed());
        for (String word : candidates) {
            if (!FILLERS.contains(word) && !word.equals(program) && !CrontabCommand.isNoName(word)) {
                return CrontabCommand.asName(program + "-" + word);
            }
        }
        return program;
    }

    /** The words after the program, and then those before it, such as its directory. */
    private static Set<String> wordsFrom(String program, String text) {
        List<String> words = words(text);
        Collections.rotate(words, -Math.max(0, words.indexOf(program)));
        return new LinkedHashSet<>(words);
    }

    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        for (String word : DISCARDED_OUTPUT.matcher(text).replaceAll(" ").split("[\\s/?&=;|'\"]+", -1)) {
            if (!word.matches("-[A-Za-z]+") && !CrontabCommand.asName(word).isEmpty()) {
                words.add(CrontabCommand.asName(word));
            }
        }
        return words;
    }
}
