package dev.highlander.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs in {@code examples/library} compile and run, and the docs show nothing but what is in some example. */
@Tag("integration")
class ExamplesTest {
    private static final Pattern BLOCK = Pattern.compile("```(?:java|xml)\n(.*?)```", Pattern.DOTALL);

    private final Path examples = root().resolve("examples/library");

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path classes;

    @Test
    void theExamplesCompile() throws IOException {
        compile();
        assertThat(classes.resolve("FencedTargets.class")).exists();
    }

    @Test
    void oneOwnerActsAndHandsOver() throws Exception {
        assertThat(run("OneOwner")).containsExactly("the owner, with epoch 1", "not the owner any more: STOPPED",
                "written: hello");
    }

    @Test
    void manyOwnershipsAreTakenAskedForAndClosed() throws Exception {
        assertThat(run("ManyOwnerships")).containsExactly("acting with epoch 1", "reporting with epoch 1",
                "tenant/default is held by node-a, here, with epoch 1");
    }

    @Test
    void aScheduledTimeRunsOnce() throws Exception {
        assertThat(run("OncePerTime")).containsExactly("cleaning with epoch 1", "ran: true", "cleaning with epoch 2",
                "reporting", "RAN", "ALREADY_STARTED", "polling");
    }

    @Test
    void everyPieceOfCodeInTheDocsIsFromAnExample() throws IOException {
        String examples = Stream.concat(files("examples", ".java").stream(), files("examples", "pom.xml").stream())
                .map(ExamplesTest::read).map(ExamplesTest::tight).collect(Collectors.joining());
        List<String> shown = files("docs", ".md").stream().flatMap(page -> BLOCK.matcher(read(page)).results())
                .map(block -> block.group(1)).toList();

        assertThat(shown).isNotEmpty().filteredOn(piece -> !examples.contains(tight(piece))).isEmpty();
    }

    @Test
    void theDocsListExactlyThePackagesThatAreMarkedAsSupported() throws IOException {
        List<String> marked = new ArrayList<>();
        for (String folder : List.of("libraries", "cluster/testkit")) {
            files(folder, "package-info.java").stream().map(ExamplesTest::read)
                    .filter(text -> text.contains("\n@Supported"))
                    .forEach(text -> marked.add(text.replaceFirst("(?s).*\npackage (.*?);.*", "$1")));
        }
        Stream<String> listed = read(root().resolve("docs/libraries/libraries.md")).lines()
                .filter(line -> line.startsWith("| `highlander-"))
                .flatMap(row -> Pattern.compile("`(.*?)`").matcher(row.split("\\|", -1)[4]).results())
                .map(name -> name.group(1));

        assertThat(listed).isNotEmpty().containsExactlyInAnyOrderElementsOf(marked);
    }

    /** Leaves out build folders, in which other modules' builds may be at work. */
    private static List<Path> files(String folder, String ending) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(root().resolve(folder))) {
            for (Path entry : entries.filter(each -> !each.endsWith("target")).toList()) {
                if (Files.isDirectory(entry)) {
                    found.addAll(files(entry.toString(), ending));
                } else if (entry.toString().endsWith(ending)) {
                    found.add(entry);
                }
            }
        }
        return found;
    }

    private void compile() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter problems = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(problems, files, null,
                    List.of("-d", classes.toString(), "-proc:none", "-classpath",
                            System.getProperty("java.class.path")),
                    null, files.getJavaFileObjectsFromPaths(sources())).call();
            assertThat(compiled).as(problems.toString()).isTrue();
        }
    }

    /** Runs a program in a process of its own, and gives what it printed apart from the log. */
    private List<String> run(String program) throws Exception {
        compile();
        Process process = ChildProcesses
                .start(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-classpath",
                        classes + System.getProperty("path.separator") + System.getProperty("java.class.path"), program)
                        .redirectErrorStream(true));
        try (var output = process.inputReader()) {
            List<String> lines = output.lines().toList();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(String.join("\n", lines)).isZero();
            return lines;
        } finally {
            process.destroyForcibly();
        }
    }

    private List<Path> sources() throws IOException {
        try (Stream<Path> files = Files.list(examples)) {
            return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Without white space, which a page may break otherwise. */
    private static String tight(String text) {
        return text.replaceAll("\\s", "");
    }

    private static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("docs/libraries/ownership.md"))) {
            folder = Objects.requireNonNull(folder.getParent(), "docs/libraries/ownership.md above the working folder");
        }
        return folder;
    }
}
