package dev.highlander.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs typical operations with other languages' client libraries. A missing library's tests are skipped. */
@ExtendWith(SharedCluster.class)
@Tag("long")
class OtherLanguagesTest {
    private static final Path FOLDER = Path.of("target/clients");

    private final RunningCluster cluster;

    OtherLanguagesTest(RunningCluster cluster) {
        this.cluster = cluster;
    }

    @TestFactory
    List<DynamicNode> everyClientLibraryWorksUnchanged() throws Exception {
        Path folder = Files.createDirectories(FOLDER).toAbsolutePath();
        List<ClientScript> scripts = List.of(ClientScript.PYTHON, ClientScript.RUBY, ClientScript.JAVASCRIPT);
        try (ExecutorService together = Executors.newVirtualThreadPerTaskExecutor()) {
            List<DynamicNode> languages = new ArrayList<>();
            for (Future<DynamicNode> language : together.invokeAll(scripts.stream()
                    .map(script -> (Callable<DynamicNode>) () -> tried(script, folder)).toList())) {
                languages.add(language.get());
            }
            return languages;
        }
    }

    private DynamicNode tried(ClientScript script, Path folder) throws IOException, InterruptedException {
        script.prepare(folder);
        Optional<String> interpreter = script.interpreter(folder);
        if (interpreter.isEmpty()) {
            return DynamicTest.dynamicTest(script.language(), () -> missing(script));
        }
        String name = cluster.name(script.language().toLowerCase(Locale.ROOT));
        Report report = Report.of(script.run(interpreter.get(), folder, cluster.kubeconfig(), name));
        Stream<DynamicTest> results = report.results().stream()
                .map(result -> DynamicTest.dynamicTest(result.name(), () -> {
                    if (result.missing() != null) {
                        Assumptions.abort(result.missing());
                    }
                    assertThat(result.good()).as("%s", result.details()).isTrue();
                }));
        DynamicTest end = DynamicTest.dynamicTest("comes to its end",
                () -> assertThat(report.whole()).as("%s", report.rest()).isTrue());
        return DynamicContainer.dynamicContainer(script.language(), Stream.concat(results, Stream.of(end)));
    }

    private static void missing(ClientScript script) {
        Assumptions.abort(script.language() + "'s client is not here; it needs " + script.need());
    }
}
