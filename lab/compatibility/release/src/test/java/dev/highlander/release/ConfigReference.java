package dev.highlander.release;

import dev.highlander.resources.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reference of settings: names and defaults from {@link Setting}, meanings from its Javadoc. */
final class ConfigReference {
    private static final String SOURCE = "libraries/resources/src/main/java/dev/highlander/resources/config/Setting.java";
    private static final Pattern CONSTANT = Pattern.compile("(?s)\n    /\\*\\*((?:(?!\\*/).)*)\\*/\\s*([A-Z_]+)\\(");

    private ConfigReference() {}

    static Markdown page(Path home) throws IOException {
        Map<String, String> meanings = CONSTANT.matcher(Files.readString(home.resolve(SOURCE))).results()
                .collect(Collectors.toMap(constant -> constant.group(2), constant -> Markdown
                        .prose(constant.group(1).replaceAll("\n *\\*", "").replaceAll("\\{@code ([^}]*)}", "`$1`"))));
        return new Markdown().table(List.of("key", "environment variable", "flag", "default", "meaning"),
                Stream.of(Setting.values()).map(setting -> List.of(Markdown.code(setting.key()),
                        Markdown.code(setting.variable()), Markdown.code(setting.flag()),
                        setting.byDefault().contains(" ") ? setting.byDefault() : Markdown.code(setting.byDefault()),
                        Objects.requireNonNull(meanings.get(setting.name()), setting + " has no Javadoc"))).toList());
    }
}
