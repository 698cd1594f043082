package dev.highlander.app.importer;

import dev.highlander.host.ShellWords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The syntax of supervisord's values: expressions such as {@code %(program_name)s}, the words of a command, and lists of variables.
 *
 * <p>Some values, such as {@code %(ENV_HOME)s}, are known only when the program starts. A text carries such a value as a <i>reference</i>:
 * the shell's expression for it, between two marks that no file can contain.
 */
final class SupervisordText {
    private static final char MARK = '\0';
    private static final Pattern EXPRESSION = Pattern.compile("%(?:%|\\(([^()]{1,200})\\)([-0]?)([0-9]{0,2})([sdi]))");
    private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final String SPACE = " \t\r\n";
    /** An expression can repeat a long value, and no program can be started with more than this in one word. */
    private static final int MAX_LENGTH = 128 << 10;

    /** A word of a command, as its text and as a shell must see it. The text is useless if it has references. */
    record Word(String text, String forShell) {}

    private SupervisordText() {}

    /** A reference to a variable. Like supervisord, the shell refuses to start the program if it is not set. */
    static String variable(String name) {
        return MARK + "${" + name + "?}" + MARK;
    }

    static String hostName() {
        return MARK + "$(uname -n)" + MARK;
    }

    static boolean hasReferences(String text) {
        return text.indexOf(MARK) >= 0;
    }

    static boolean isShellName(String name) {
        return SHELL_NAME.matcher(name).matches();
    }

    /**
     * Replaces the expressions, as Python's {@code %} operator does.
     *
     * @param values gives a name's String or Integer, or null if it has none
     */
    static String expand(String key, String text, Function<String, @Nullable Object> values) throws NotImportable {
        StringBuilder result = new StringBuilder();
        Matcher expression = EXPRESSION.matcher(text);
        int done = 0;
        for (int at = text.indexOf('%'); at >= 0; at = text.indexOf('%', done)) {
            if (!expression.region(at, text.length()).lookingAt()) {
                throw new NotImportable("`" + key
                        + "` has a `%` that begins no expression such as %(program_name)s; write a percent sign as %%");
            }
            result.append(text, done, at).append(expression.group(1) == null ? "%" : format(key, expression, values));
            done = expression.end();
            if (result.length() > MAX_LENGTH) {
                throw new NotImportable("`" + key + "` grows past 128 KiB");
            }
        }
        return result.append(text, done, text.length()).toString();
    }

    private static String format(String key, Matcher expression, Function<String, @Nullable Object> values)
            throws NotImportable {
        Object value = values.apply(expression.group(1));
        boolean asNumber = !expression.group(4).equals("s");
        int width = expression.group(3).isEmpty() ? 0 : Integer.parseInt(expression.group(3));
        if (value == null || (asNumber && !(value instanceof Integer))
                || (width > 0 && hasReferences(value.toString()))) {
            throw new NotImportable("`" + key + "` has " + expression.group()
                    + ", which has no such value here; write the value itself");
        }
        String text = value.toString();
        String padding = (asNumber && expression.group(2).equals("0") ? "0" : " ")
                .repeat(Math.max(0, width - text.length()));
        return expression.group(2).equals("-") ? text + padding : padding + text;
    }

    /** Splits a command as Python's {@code shlex.split} does. Outside quotes, a reference is left for the shell to split. */
    static List<Word> words(String command) throws NotImportable {
        List<Word> words = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        StringBuilder forShell = new StringBuilder();
        boolean inWord = false;
        char quote = ' ';
        int i = 0;
        while (i < command.length()) {
            char c = command.charAt(i++);
            if (quote == ' ' && SPACE.indexOf(c) >= 0) {
                if (inWord) {
                    words.add(finish(text, forShell));
                }
                inWord = false;
                continue;
            }
            inWord = true;
            if (c == MARK) {
                int end = command.indexOf(MARK, i);
                String reference = command.substring(i, end);
                forShell.append(text.isEmpty() ? "" : ShellWords.quoteIfNeeded(text.toString()))
                        .append(quote == ' ' ? reference : '"' + reference + '"');
                text.setLength(0);
                i = end + 1;
            } else if (quote == ' ' && (c == '"' || c == '\'')) {
                quote = c;
            } else if (quote != ' ' && c == quote) {
                quote = ' ';
            } else if (c == '\\' && quote != '\'') {
                if (i == command.length() || (quote == ' ' && command.charAt(i) == MARK)) {
                    throw new NotImportable("`command` has a backslash at its end, or before an expression; remove it");
                }
                boolean escapes = quote == ' ' || command.charAt(i) == '"' || command.charAt(i) == '\\';
                text.append(escapes ? command.charAt(i++) : c);
            } else {
                text.append(c);
            }
        }
        if (quote != ' ') {
            throw new NotImportable(
                    "`command` has a quote that is not closed; a `;` or `#` after a space begins a comment, even within quotes");
        }
        if (inWord) {
            words.add(finish(text, forShell));
        }
        return words;
    }

    private static Word finish(StringBuilder text, StringBuilder forShell) {
        Word word = new Word(text.toString(),
                forShell + (text.isEmpty() && !forShell.isEmpty() ? "" : ShellWords.quoteIfNeeded(text.toString())));
        text.setLength(0);
        forShell.setLength(0);
        return word;
    }

    /** Reads {@code A="1",B=2}. Like supervisord, it takes any token for the comma, and strips all quotes from a value's ends. */
    static Map<String, String> variables(String list) throws NotImportable {
        List<String> tokens = tokens(list);
        Map<String, String> variables = new LinkedHashMap<>();
        for (int i = 0; i < tokens.size(); i += 4) {
            if (i + 2 >= tokens.size() || !tokens.get(i + 1).equals("=") || hasReferences(tokens.get(i))) {
                throw new NotImportable("`environment` is no list such as A=\"1\",B=\"2\"; put each value in quotes");
            }
            String value = tokens.get(i + 2);
            int start = 0;
            int end = value.length();
            while (start < end && isQuote(value.charAt(start))) {
                start++;
            }
            while (start < end && isQuote(value.charAt(end - 1))) {
                end--;
            }
            variables.put(tokens.get(i), value.substring(start, end));
        }
        return variables;
    }

    /** The tokens of Python's {@code shlex} outside its POSIX mode: quoted texts, words, and single other characters. */
    private static List<String> tokens(String list) throws NotImportable {
        List<String> tokens = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        int start = 0;
        while (start < list.length()) {
            char c = list.charAt(start);
            int end = start + 1;
            if (c == '#') {
                int lineEnd = list.indexOf('\n', start);
                end = lineEnd < 0 ? list.length() : lineEnd + 1;
            } else if (c == MARK) {
                end = list.indexOf(MARK, end) + 1;
                word.append(list, start, end);
            } else if (isWordCharacter(c) || (isQuote(c) && !word.isEmpty())) {
                word.append(c);
            } else if (!word.isEmpty()) {
                tokens.add(word.toString());
                word.setLength(0);
                end = start;
            } else if (SPACE.indexOf(c) < 0) {
                end = isQuote(c) ? list.indexOf(c, end) + 1 : list.offsetByCodePoints(start, 1);
                if (end == 0) {
                    throw new NotImportable(
                            "`environment` has a quote that is not closed; a `;` or `#` after a space begins a comment, even within quotes");
                }
                tokens.add(list.substring(start, end));
            }
            start = end;
        }
        if (!word.isEmpty()) {
            tokens.add(word.toString());
        }
        return tokens;
    }

    private static boolean isWordCharacter(char c) {
        return (c < 128 && Character.isLetterOrDigit(c)) || "_/.+-():".indexOf(c) >= 0;
    }

    private static boolean isQuote(char c) {
        return c == '"' || c == '\'';
    }

    /** A text as one word for a shell, which expands its references and nothing else. */
    static String forShell(String text) {
        StringBuilder word = new StringBuilder("\"");
        String[] parts = text.split(String.valueOf(MARK), -1);
        for (int i = 0; i < parts.length; i++) {
            word.append(i % 2 == 1 ? parts[i] : parts[i].replaceAll("[\"$`\\\\]", "\\\\$0"));
            if (parts[i].endsWith("$") && i + 1 < parts.length) {
                word.append("\"\""); // or the reference would make it `$$`
            }
        }
        return word.append('"').toString();
    }
}
