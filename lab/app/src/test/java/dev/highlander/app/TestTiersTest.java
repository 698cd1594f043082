package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every test runs in some tier of {@code docs/internals/testing.md}. Tags only choose between tiers; these are the ways to be in none. */
class TestTiersTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String SOURCES = "/src/test/java/";
    /** Maven only compiles these tests, and {@code scripts/e2e} runs them. */
    private static final String E2E = "lab/e2e";
    private static final Pattern CORE_CLASS = Pattern.compile("(?m)^@Tag\\((EndToEnd.CORE|CoreSeeds.TAG)\\)");
    private static final Path NIGHTLY_PARTS = ROOT.resolve(".ci/nightly-parts");

    private final List<String> files = testSources();
    private final List<String> modules = files.stream().map(file -> file.substring(0, file.indexOf(SOURCES)))
            .distinct().toList();

    TestTiersTest() throws IOException {}

    @Test
    void theFeaturesPageNamesOnlyTestsThatExist() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/features.md"));

        assertThat(Pattern.compile("\\w+Test\\b").matcher(page).results().map(name -> "/" + name.group() + ".java"))
                .isNotEmpty().allMatch(name -> files.stream().anyMatch(file -> file.endsWith(name)));
    }

    @Test
    void theSafetyRulesNameOnlyTestsThatExist() throws IOException {
        Set<String> missing = new HashSet<>();
        Pattern.compile("(?m)(\\w+)` \\|$").matcher(Files.readString(ROOT.resolve("docs/internals/safety-rules.md")))
                .results().forEach(test -> missing.add("void " + test.group(1) + "("));
        assertThat(missing).isNotEmpty();

        for (String file : files) {
            missing.removeIf(Files.readString(ROOT.resolve(file))::contains);
        }

        assertThat(missing).isEmpty();
    }

    @Test
    void everyTestClassIsInATier() throws IOException {
        List<String> sources = new ArrayList<>();
        for (String file : files) {
            sources.add(Files.readString(ROOT.resolve(file)));
        }
        TestSources all = new TestSources(sources);

        assertThat(all.problems()).isEmpty();
        assertThat(all.testClasses()).isGreaterThan(600);
        assertThat(files).filteredOn(file -> file.startsWith(E2E + SOURCES))
                .allMatch(file -> file.startsWith(E2E + SOURCES + "dev/highlander/e2e/"));
    }

    @Test
    void aClassInNoTierIsFound() {
        TestSources sources = new TestSources(List.of("abstract class StoreContract {\n    @Test\n",
                "class DiskStoreTest extends StoreContract {\n", "final class MemoryStoreIT extends StoreContract {\n",
                "class Checks {\n    @Property\n", "public interface ClockContract {\n    @Test\n",
                "@Tag(\"slow\")\nclass SlowTest {\n    @Test\n"));

        assertThat(sources.problems()).containsExactlyInAnyOrder(
                "MemoryStoreIT has tests, but its name does not end in Test",
                "Checks has tests, but its name does not end in Test",
                "ClockContract has tests, but no class extends it",
                "SlowTest has the tag \"slow\"; expected integration or long");
    }

    @Test
    void everyModuleRunsItsTestsByTheCommonRules() throws Exception {
        List<String> edges = ModuleGraph.read().all();
        for (String module : modules) {
            if (!module.equals(E2E) && !module.equals("build/test-support")) {
                assertThat(edges).contains(module + " -> build/test-support");
                String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
                assertThat(pom).as("the pom of %s", module).doesNotContain("skipTests", "maven.test.skip", "<groups",
                        "excludedGroups", "default-test");
                // That one adds a second run of some tests, with the newest Java Operator SDK.
                if (!module.equals("libraries/operator")) {
                    assertThat(pom).as("the pom of %s", module).doesNotContain("maven-surefire-plugin");
                }
            }
        }
    }

    /** Surefire splits these arguments at spaces, and the checkout's path may have one. */
    @Test
    void noModulePutsAnAbsolutePathIntoTheTestJvmsArguments() throws IOException {
        for (String module : modules) {
            String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));

            assertThat(pom).as("the pom of %s", module)
                    .doesNotContainPattern("<(test.jvm.arguments|argLine)>[^<]*\\$\\{[\\w.]*([dD]irectory|basedir)}");
        }
    }

    @Test
    void theSlowTiersStartWhenEveryModuleIsBuilt() throws Exception {
        List<String> edges = ModuleGraph.read().all();
        Set<String> before = new HashSet<>(Set.of("build/test-tiers"));
        for (boolean grew = true; grew;) {
            grew = before.addAll(edges.stream().map(edge -> edge.split(" -> ", 2))
                    .filter(ends -> before.contains(ends[0])).map(ends -> ends[1]).toList());
        }

        assertThat(before).as("what build/test-tiers/pom.xml depends on").containsAll(modules);
    }

    @Test
    void everyModuleIsInOneGroupOfTheSlowTiers() throws IOException {
        List<String> folders = Files.readAllLines(ROOT.resolve("build/test-tiers/run")).stream()
                .filter(line -> line.startsWith("groups=")).flatMap(line -> Stream.of(line.split("[^\\w/-]+", -1)))
                .toList();

        assertThat(modules).allMatch(module -> folders.stream().filter(Path.of(module)::startsWith).count() == 1);
    }

    @Test
    void everyTestClassRunsInCiOrInANightlyPartOrIsListedAsManual() throws IOException {
        assertThat(unscheduled(Files.readString(NIGHTLY_PARTS))).as("missing in .ci/nightly-parts").isEmpty();
    }

    @Test
    void aClassThatNoPartRunsIsFound() throws IOException {
        String parts = Files.readString(NIGHTLY_PARTS).replace(" LabelledChartTest", "").replace("lab/simulator", "");

        assertThat(unscheduled(parts)).containsExactlyInAnyOrder("LabelledChartTest", "InvariantCheckerTest");
    }

    /** The classes with a test outside {@code .ci/run} that these parts do not cover. */
    private List<String> unscheduled(String parts) throws IOException {
        // The parts under load only repeat the integration tier.
        List<String> words = parts.lines().filter(line -> !line.startsWith("#") && !line.contains(" loaded "))
                .flatMap(line -> Stream.of(line.split("[ ,]+", -1)).skip(1)).toList();
        List<String> missing = new ArrayList<>();
        for (String file : files) {
            String source = Files.readString(ROOT.resolve(file));
            String name = file.replaceAll(".*/|\\.java", "");
            boolean scheduled = file.startsWith(E2E)
                    ? !name.endsWith("Test") || CORE_CLASS.matcher(source).find() || words.contains(name)
                    : !source.contains("Tag(\"long\")") || words.stream().anyMatch(word -> file.startsWith(word + "/"));
            if (!scheduled) {
                missing.add(name);
            }
        }
        return missing;
    }

    /** {@code scripts/examples} runs the examples. Other tests create and delete files in {@code target} meanwhile. */
    private static List<String> testSources() throws IOException {
        List<String> found = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean skip = !folder.equals(ROOT) && (folder.equals(ROOT.resolve("examples"))
                        || folder.endsWith("target") || String.valueOf(folder.getFileName()).startsWith("."));
                return skip ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String path = ROOT.relativize(file).toString();
                if (path.contains(SOURCES) && path.endsWith(".java")) {
                    found.add(path);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return found;
    }
}
