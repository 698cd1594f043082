package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Only the nightly runs {@code build/mutation-groups}. This finds its gaps and outdated names at once. */
class MutationGroupsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    /** The middle column of a table, or the sentence above a table that has none. */
    private static final Pattern CLASS_OF_RULE = Pattern.compile("(?:\\| |The class is )`([\\w.]+)`(?: \\| |, )");

    private final List<Group> groups = new ArrayList<>();

    /** Each class and test is a list of names: its own, and then those of its methods. */
    private record Group(String name, List<String> modules, List<List<String>> classes, List<List<String>> tests) {}

    MutationGroupsTest() throws IOException {
        String text = Files.readString(ROOT.resolve("build/mutation-groups"));
        for (String line : text.replaceAll("([,+])\n +", "$1").replaceAll("\n +", " ").split("\n", -1)) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                String[] columns = line.split(" +", -1);
                groups.add(new Group(columns[0], List.of(columns[2].split(",", -1)), entries(columns[3]),
                        entries(columns[4])));
            }
        }
    }

    @Test
    void everyClassWithASafetyRuleIsInAGroup() throws IOException {
        Set<String> missing = new HashSet<>();
        CLASS_OF_RULE.matcher(Files.readString(ROOT.resolve("docs/internals/safety-rules.md"))).results()
                .forEach(match -> missing.add(match.group(1)));
        assertThat(missing).contains("run.c", "PodLocks", "ApiWriter");

        for (Group group : groups) {
            group.classes.forEach(names -> missing.remove(names.getFirst()));
        }

        assertThat(missing).as("missing in build/mutation-groups").isEmpty();
    }

    @Test
    void everyClassAndMethodOfAGroupExists() throws IOException {
        List<String> missing = new ArrayList<>();
        for (Group group : groups) {
            missing.addAll(notFound(group, group.classes, "src/main"));
            missing.addAll(notFound(group, group.tests, "src/test"));
        }

        assertThat(missing).as("outdated in build/mutation-groups").isEmpty();
    }

    private static List<String> notFound(Group group, List<List<String>> entries, String folder) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String module : group.modules) {
            try (Stream<Path> tree = Files.walk(ROOT.resolve(module).resolve(folder))) {
                tree.forEach(files::add);
            }
        }
        List<String> missing = new ArrayList<>();
        for (List<String> names : entries) {
            String owner = names.getFirst();
            Path file = files.stream().filter(path -> path.endsWith(owner) || path.endsWith(owner + ".java"))
                    .findFirst().orElse(null);
            if (file == null) {
                missing.add(group.name + ": " + owner);
                continue;
            }
            String source = Files.readString(file);
            for (String method : names.subList(1, names.size())) {
                if (!source.contains(" " + method + "(")) {
                    missing.add(group.name + ": " + owner + "#" + method);
                }
            }
        }
        return missing;
    }

    /** Leaves out patterns, such as {@code cron.*Test}. */
    private static List<List<String>> entries(String column) {
        return Stream.of(column.split(",", -1)).filter(entry -> !entry.contains("*"))
                .map(entry -> List.of(entry.split("[#+:]", -1))).toList();
    }
}
