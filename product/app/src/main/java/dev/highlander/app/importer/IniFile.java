package dev.highlander.app.importer;

import dev.highlander.app.cli.UserError;
import dev.highlander.resources.document.Location;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The sections of supervisord's files, read as it reads them with Python's configparser. A comment begins with {@code ;} or {@code #} at
 * the start of a line or after white space, even within quotes. A deeper indentation continues a value. A section that is repeated
 * is merged, and its last value of a key counts.
 */
final class IniFile {
    private static final String DEFAULTS = "DEFAULT";
    private static final int MAX_EXPANDED_CHARACTERS = 4 << 20;
    private static final Pattern HEADER = Pattern.compile("\\[(.+)]", Pattern.DOTALL);

    /** {@code here} is the directory of its file; null for standard input. */
    record Setting(Location at, String value, @Nullable Path here) {}

    /** The keys are in lower case. */
    record Section(String name, Location at, Map<String, Setting> settings) {}

    private final Map<String, Section> sections = new LinkedHashMap<>();

    /** Adds the sections of a file. An error quotes no line, because lines can hold passwords. */
    void read(String source, String text, @Nullable Path here) {
        Section section = null;
        String key = null;
        StringBuilder value = new StringBuilder();
        Location keyAt = Location.of(source);
        int keyIndent = 0;
        int number = 0;
        for (String line : text.lines().toList()) {
            Location at = new Location(source, ++number, 1);
            if (line.indexOf('\0') >= 0) {
                throw error(at, "has a NUL character; expected a text file");
            }
            String content = strip(withoutComment(line));
            if (content.isEmpty()) {
                value.append(strip(line).isEmpty() ? "\n" : "");
                continue;
            }
            int indent = indentOf(line);
            if (key != null && indent > keyIndent) {
                value.append('\n').append(content);
                continue;
            }
            if (section != null && key != null) {
                section.settings.put(key, new Setting(keyAt, strip(value.toString()), here));
            }
            Matcher header = HEADER.matcher(content);
            int separator = separatorIn(content);
            if (header.lookingAt()) {
                section = sections.computeIfAbsent(header.group(1),
                        name -> new Section(name, at, new LinkedHashMap<>()));
                key = null;
            } else if (section == null) {
                throw error(at, "stands before the first section; expected a header such as [program:worker]");
            } else if (separator <= 0) {
                throw error(at, "is neither KEY=VALUE nor a header; to continue a value, indent it more than its key");
            } else {
                key = strip(content.substring(0, separator)).toLowerCase(Locale.ROOT);
                value = new StringBuilder(content.substring(separator + 1));
                keyAt = at;
                keyIndent = indent;
            }
        }
        if (section != null && key != null) {
            section.settings.put(key, new Setting(keyAt, strip(value.toString()), here));
        }
    }

    /** Refuses files whose shared settings make too much work, because each section gets those of {@code [DEFAULT]} and of the daemon. */
    void checkSize(Section daemon) {
        long shared = sizeOf(sections.get(DEFAULTS)) + sizeOf(daemon);
        if (shared * sections.size() > MAX_EXPANDED_CHARACTERS) {
            throw new UserError(
                    "[DEFAULT] and [supervisord] have " + shared + " characters for each of " + sections.size()
                            + " sections, which is more than 4 MiB together; import the programs in parts");
        }
    }

    private static long sizeOf(@Nullable Section section) {
        return section == null
                ? 0
                : section.settings.entrySet().stream()
                        .mapToLong(setting -> setting.getKey().length() + setting.getValue().value.length()).sum();
    }

    boolean has(String name) {
        return sections.containsKey(name);
    }

    /** The sections in the order of their first appearance, each with the settings of {@code [DEFAULT]}. */
    List<Section> sections() {
        return sections.values().stream().filter(section -> !section.name.equals(DEFAULTS)).map(this::withDefaults)
                .toList();
    }

    @Nullable
    Section section(String name) {
        Section section = sections.get(name);
        return section == null ? null : withDefaults(section);
    }

    private Section withDefaults(Section section) {
        Map<String, Setting> settings = new LinkedHashMap<>(section.settings);
        Section defaults = sections.get(DEFAULTS);
        if (defaults != null) {
            defaults.settings.forEach(settings::putIfAbsent);
        }
        return new Section(section.name, section.at, settings);
    }

    private static String withoutComment(String line) {
        for (int i = 0; i < line.length(); i++) {
            if ((line.charAt(i) == ';' || line.charAt(i) == '#') && (i == 0 || isSpace(line.charAt(i - 1)))) {
                return line.substring(0, i);
            }
        }
        return line;
    }

    private static int separatorIn(String content) {
        int equals = content.indexOf('=');
        int colon = content.indexOf(':');
        return equals < 0 || colon < 0 ? Math.max(equals, colon) : Math.min(equals, colon);
    }

    private static int indentOf(String line) {
        int indent = 0;
        while (indent < line.length() && isSpace(line.charAt(indent))) {
            indent++;
        }
        return indent;
    }

    private static String strip(String text) {
        int start = indentOf(text);
        int end = text.length();
        while (end > start && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /** For Python, a no-break space is white space too. */
    private static boolean isSpace(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0x85;
    }

    private static UserError error(Location at, String message) {
        return new UserError(at.source() + ":" + at.line() + ": this line " + message);
    }
}
