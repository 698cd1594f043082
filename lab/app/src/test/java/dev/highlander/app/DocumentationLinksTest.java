package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DocumentationLinksTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern RELATIVE_LINK = Pattern.compile("\\]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void everyRelativeLinkLeadsToAFileAndItsHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        int links = 0;
        for (Path page : pages()) {
            for (Matcher link = RELATIVE_LINK.matcher(prose(page)); link.find(); links++) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)).normalize();
                if (!Files.exists(target) || (link.group(2) != null && target.toString().endsWith(".md")
                        && !anchors(target).contains(link.group(2)))) {
                    broken.add(ROOT.relativize(page) + ": " + link.group().substring(1));
                }
            }
        }
        assertThat(broken).isEmpty();
        assertThat(links).isGreaterThan(100);
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        String index = Files.readString(ROOT.resolve("docs/README.md"));
        Path docs = ROOT.resolve("docs");
        try (Stream<Path> files = Files.walk(docs)) {
            assertThat(files.map(file -> docs.relativize(file).toString())
                    .filter(name -> name.endsWith(".md") && !name.equals("README.md")
                            && !name.startsWith("decisions/")))
                    .allMatch(name -> index.contains("(" + name + ")"), "linked from docs/README.md");
        }
    }

    @Test
    void theIndexOfScriptsListsEveryScript() throws IOException {
        String index = Files.readString(ROOT.resolve("scripts/README.md"));
        try (Stream<Path> files = Files.list(ROOT.resolve("scripts"))) {
            assertThat(files.filter(Files::isRegularFile).map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !name.equals("README.md")))
                    .allMatch(name -> index.contains("(" + name + ")"), "linked from scripts/README.md");
        }
    }

    /** Not the modules' folders, in which other tests create and delete files meanwhile. */
    private static List<Path> pages() throws IOException {
        try (Stream<Path> root = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
                Stream<Path> examples = Files.walk(ROOT.resolve("examples"), 2)) {
            return Stream
                    .of(root, docs, examples,
                            Stream.of(ROOT.resolve("deploy/README.md"), ROOT.resolve("scripts/README.md")))
                    .flatMap(files -> files)
                    .filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /** As GitHub derives them from headings. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (Matcher heading = HEADING.matcher(prose(page)); heading.find();) {
            anchors.add(heading.group(1).strip().toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-'));
        }
        return anchors;
    }
}
