package dev.highlander.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users may take any public type outside the internal packages for API. So each new one must be listed as intended. */
@Tag("integration")
class PublicTypesTest {
    private static final String INTENDED = "lab/compatibility/release/src/test/snapshots/new-public-types.txt";
    /** The benchmarks' adapters to other products are in no release. */
    private static final Set<String> SKIPPED_FOLDERS = Set.of("internal", "target", "src/test", "lab/bench/peers",
            "lab/bench/locks");

    @Test
    void everyNewPublicTypeIsIntended() throws Exception {
        Set<String> released = publicTypes(Release.LATEST.build().home());
        Set<String> current = publicTypes(Build.current().home());
        assertThat(current).contains("dev.highlander.app.Main");

        current.removeAll(released);

        assertThat(current).as(
                "new public types; make them package-private, move them to a package named internal, or list them in %s",
                INTENDED)
                .containsExactlyInAnyOrderElementsOf(
                        Files.readAllLines(Build.current().home().resolve(INTENDED)).stream()
                                .filter(line -> !line.isBlank() && !line.startsWith("#")).toList());
    }

    @Test
    void nestedTypesCountAndInternalOnesDoNot(@TempDir Path home) throws IOException {
        Path sources = Files.createDirectories(home.resolve("lab/new/src/main/java/a"));
        Files.writeString(sources.resolve("Api.java"), """
                package a;
                public class Api { protected enum Mode {} public interface Result { record Ok() {} } class Own {} }
                class Hidden { public class Nested {} }""");
        Files.writeString(Files.createDirectory(sources.resolve("internal")).resolve("Part.java"),
                "package a.internal; public class Part {}");

        assertThat(publicTypes(home)).containsExactly("a.Api", "a.Api.Mode", "a.Api.Result", "a.Api.Result.Ok");
    }

    private static Set<String> publicTypes(Path home) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String folder : List.of("libraries", "product", "cluster", "lab", "deploy")) {
            addSources(home.resolve(folder), sources);
        }
        Set<String> types = new TreeSet<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null,
                    files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                addTypes(String.valueOf(unit.getPackageName()), unit.getTypeDecls(), false, types);
            }
        }
        return types;
    }

    private static void addSources(Path path, List<Path> sources) throws IOException {
        if (path.toString().matches(".*/src/main/java/.*\\.java")) {
            sources.add(path);
        } else if (Files.isDirectory(path) && SKIPPED_FOLDERS.stream().noneMatch(path::endsWith)) {
            try (Stream<Path> entries = Files.list(path)) {
                for (Path entry : entries.toList()) {
                    addSources(entry, sources);
                }
            }
        }
    }

    private static void addTypes(String owner, List<? extends Tree> members, boolean inInterface, Set<String> types) {
        for (Tree member : members) {
            if (member instanceof ClassTree type) {
                Set<Modifier> modifiers = type.getModifiers().getFlags();
                if (inInterface || modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED)) {
                    String name = owner + "." + type.getSimpleName();
                    types.add(name);
                    addTypes(name, type.getMembers(), type.getKind() == Tree.Kind.INTERFACE, types);
                }
            }
        }
    }
}
