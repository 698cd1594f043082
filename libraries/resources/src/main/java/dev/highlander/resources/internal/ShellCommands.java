package dev.highlander.resources.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a POSIX shell script into its commands, far enough to tell operators from quoted text, comments,
 * here-documents and {@code case} patterns. It accepts any text, and takes linear time.
 */
public final class ShellCommands {
    private static final int MAX_NESTING = 50;
    private static final char END = '\0';
    private static final Pattern HERE_DOCUMENT = Pattern.compile("<<-?[ \\t]*+([^\\s;&|<>()]++)");
    /** Redirections, arithmetic and Bash's tests, in which {@code &} and {@code |} separate no commands. */
    private static final Pattern NO_OPERATOR = Pattern
            .compile("<<<|[<>]&|>\\||&>|\\$?\\(\\([^()]{0,200}+\\)\\)|\\[\\[ .{0,200}? ]]");
    private static final Pattern OPERATOR = Pattern.compile("&&|\\|\\||;;|\\|&|[;&|()\\n]");

    /**
     * A simple command, or the keyword that ends a compound one.
     *
     * @param operator what follows it, such as {@code &&} or a line break; empty at the end
     * @param offset the operator's position in the script
     * @param end the position after the operator, and after the here-documents that follow it
     * @param condition whether {@code if}, {@code while} or {@code until} tests it
     */
    record Command(List<String> words, String operator, int offset, int end, boolean condition) {
        boolean is(String... programs) {
            return List.of(programs).contains(words.getFirst());
        }

        boolean isTest() {
            return is("[", "[[", "test", "!") || words.getFirst().startsWith("((")
                    || (is("command") && words.contains("-v"));
        }

        boolean closesGroup() {
            return is("fi", "esac", "}", ")");
        }

        boolean isPiped() {
            return operator.equals("|") || operator.equals("|&");
        }
    }

    private final String script;
    /** The commands of each command substitution, and last those of the script itself. */
    private final List<List<Command>> lists = new ArrayList<>();
    private final Queue<String> hereDocuments = new ArrayDeque<>();
    private int position;
    private int nesting;
    private int openCompounds;

    public ShellCommands(String script) {
        this.script = script;
        new ListReader().read(END);
    }

    public boolean hasPipe() {
        return lists.stream().flatMap(List::stream).anyMatch(Command::isPiped);
    }

    List<List<Command>> lists() {
        return lists;
    }

    /** Whether every loop, condition, group and here-document that begins in the script also ends in it. */
    boolean isComplete() {
        return openCompounds <= 0 && hereDocuments.isEmpty();
    }

    /** Skips one character, or the whole quotation or substitution that begins with it. */
    private void skipText(boolean inDoubleQuotes) {
        char first = script.charAt(position++);
        if (++nesting > MAX_NESTING) {
            position = script.length();
        } else if (first == '\\') {
            position = Math.min(position + 1, script.length());
        } else if (first == '\'' && !inDoubleQuotes) {
            position = Math.min(indexOf('\'') + 1, script.length());
        } else if (first == '"' || (first == '$' && skip("{"))) {
            while (position < script.length() && !skip(first == '"' ? "\"" : "}")) {
                if (match(NO_OPERATOR).isEmpty()) {
                    skipText(inDoubleQuotes || first == '"');
                }
            }
        } else if (first == '`' || (first == '$' && skip("("))) {
            new ListReader().read(first == '`' ? '`' : ')');
        }
        nesting--;
    }

    private void skipHereDocuments() {
        while (!hereDocuments.isEmpty() && position < script.length()) {
            int end = indexOf('\n');
            if (script.substring(position, end).strip().equals(hereDocuments.peek())) {
                hereDocuments.remove();
            }
            position = Math.min(end + 1, script.length());
        }
    }

    private int indexOf(char wanted) {
        int index = script.indexOf(wanted, position);
        return index < 0 ? script.length() : index;
    }

    private boolean skip(String text) {
        boolean found = script.startsWith(text, position);
        position += found ? text.length() : 0;
        return found;
    }

    private Optional<Matcher> match(Pattern pattern) {
        Optional<Matcher> found = Optional.of(pattern.matcher(script).region(position, script.length()))
                .filter(Matcher::lookingAt);
        found.ifPresent(matcher -> position = matcher.end());
        return found;
    }

    /** Reads the script, or one command substitution. */
    private final class ListReader {
        private final List<Command> commands = new ArrayList<>();
        private final List<String> words = new ArrayList<>();
        private final StringBuilder word = new StringBuilder();
        private boolean inCondition;
        private boolean inPattern;
        private int subshells;

        void read(char closing) {
            while (position < script.length()) {
                if (script.charAt(position) == closing) {
                    endWord();
                    if (subshells == 0 && !inPattern) {
                        position++;
                        break;
                    }
                }
                readToken();
            }
            endCommand("");
            lists.add(commands);
        }

        private void readToken() {
            int start = position;
            if (skip(" ") || skip("\t") || skip("\\\n")) {
                endWord();
            } else if (word.isEmpty() && skip("#")) {
                position = indexOf('\n');
            } else if (match(NO_OPERATOR).isPresent()) {
                word.append(script.startsWith("[[", start) ? "[" : script.substring(start, position));
            } else {
                match(HERE_DOCUMENT).ifPresent(found -> hereDocuments.add(found.group(1).replaceAll("['\"\\\\]", "")));
                match(OPERATOR).ifPresent(found -> endCommand(found.group()));
                if (position == start) {
                    skipText(false);
                    word.append(script, start, position);
                }
            }
        }

        private void endWord() {
            String text = word.toString();
            word.setLength(0);
            if (text.isEmpty() || (inPattern && !text.equals("esac"))) {
                return;
            }
            if (words.isEmpty()) {
                firstWord(text);
            } else if (words.getFirst().equals("case") && text.equals("in")) {
                words.clear();
                inPattern = true;
            } else {
                words.add(text);
            }
        }

        private void firstWord(String text) {
            inPattern = false;
            openCompounds += switch (text) {
                case "if", "while", "until", "for", "case", "{" -> 1;
                case "fi", "done", "esac", "}" -> -1;
                default -> 0;
            };
            switch (text) {
                case "if", "elif", "while", "until" -> inCondition = true;
                case "then", "else", "do" -> inCondition = false;
                case "{" -> {
                }
                default -> words.add(text);
            }
        }

        private void endCommand(String operator) {
            endWord();
            int offset = position - operator.length();
            if (operator.equals("\n")) {
                skipHereDocuments();
            }
            if (!words.isEmpty()) {
                commands.add(new Command(List.copyOf(words), operator, offset, position, inCondition));
                words.clear();
            }
            if (inPattern || operator.equals(";;")) {
                inPattern = !operator.equals(")");
            } else if (operator.equals("(")) {
                subshells++;
            } else if (operator.equals(")")) {
                subshells--;
                words.add(operator);
            }
        }
    }
}
