package dev.highlander.guard.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs the {@link GateContract} against each {@link GateMutant}, for {@code scripts/mutations gate}. The arguments are the
 * functions, as {@code FILE:FUNCTION} with commas between, and the report's folder. The report has the columns of PIT's.
 */
final class GateMutations {

    /** The tests mostly wait. */
    private static final int AT_ONCE = 8;
    private static final ScopedValue<Path> PROGRAM = ScopedValue.newInstance();

    private final Path report;
    /** Guarded by itself. The test that has detected the latest mutant is first, as it is likely to detect the next. */
    private final List<Method> tests = new ArrayList<>();

    /** A mutant often makes a test wait in vain. */
    @Timeout(15)
    static final class Contract extends GateContract {
        Contract(@TempDir Path folder) throws IOException, InterruptedException {
            super(folder);
            // A file that this JVM writes cannot be run while another thread's fork still has it open.
            Process copy = rig.start(List.of("cp", "--remove-destination", PROGRAM.get().toString(),
                    rig.tools.program().toString()));
            assertThat(copy.waitFor()).isZero();
        }
    }

    private GateMutations(Path report) {
        this.report = report;
        for (Method method : GateContract.class.getDeclaredMethods()) {
            if (AnnotationSupport.isAnnotated(method, Testable.class)) {
                tests.add(method);
            }
        }
        tests.sort(Comparator.comparing(Method::getName));
    }

    public static void main(String[] arguments) throws Exception {
        List<GateMutant> mutants = new ArrayList<>();
        for (String function : arguments[0].split(",", -1)) {
            String[] parts = function.split(":", 2);
            mutants.addAll(GateMutant.of(parts[0], parts[1]));
        }
        new GateMutations(Path.of(arguments[1])).run(mutants);
    }

    private void run(List<GateMutant> mutants) throws Exception {
        Path objects = Files.createDirectory(report.resolve("objects"));
        compile(objects, "-c \"$1\"/*.c && ${CC:-cc} -static -o gate *.o");
        Optional<String> broken = firstFailure(objects.resolve("gate"));
        if (broken.isPresent()) {
            throw new IllegalStateException(broken.get() + " fails without a mutation");
        }
        List<Future<String>> rows = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE)) {
            for (GateMutant mutant : mutants) {
                rows.add(threads.submit(() -> judge(mutant)));
            }
            for (Future<String> row : rows) {
                Files.writeString(report.resolve("mutations.csv"), row.get() + "\n", StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            }
        }
    }

    private String judge(GateMutant mutant) throws IOException, InterruptedException {
        Path folder = Files
                .createDirectory(report.resolve(mutant.file() + "-" + mutant.line() + "-" + mutant.change()));
        Files.writeString(folder.resolve(mutant.file()), mutant.source());
        String original = mutant.file().replace(".c", ".o");
        compile(folder, "-static -o gate *.c $(ls ../objects/*.o | grep -v /" + original + ")");
        Optional<String> failure = firstFailure(folder.resolve("gate"));
        Files.delete(folder.resolve("gate"));
        return String.join(",", mutant.file(), "gate", mutant.change(), mutant.function(),
                Integer.toString(mutant.line()), failure.isPresent() ? "KILLED" : "SURVIVED", failure.orElse("none"));
    }

    private static void compile(Path folder, String arguments) throws IOException, InterruptedException {
        Process compiler = new ProcessBuilder("sh", "-c", "${CC:-cc} -std=gnu11 -D_GNU_SOURCE -w -I\"$1\" " + arguments,
                "sh", GateMutant.SOURCES.toAbsolutePath().toString()).directory(folder.toFile()).inheritIO().start();
        if (compiler.waitFor() != 0) {
            throw new IOException("the gate in " + folder + " does not compile");
        }
    }

    private Optional<String> firstFailure(Path program) {
        List<Method> order;
        synchronized (tests) {
            order = List.copyOf(tests);
        }
        for (Method test : order) {
            boolean failed = fails(test, program);
            // It must fail again, so that a busy machine does not raise the score.
            if (failed && fails(test, program)) {
                synchronized (tests) {
                    tests.remove(test);
                    tests.addFirst(test);
                }
                return Optional.of(test.getName());
            }
        }
        return Optional.empty();
    }

    private static boolean fails(Method test, Path program) {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectMethod(Contract.class, test))
                .filters(EngineFilter.includeEngines("junit-jupiter"))
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
                .configurationParameter("junit.jupiter.execution.timeout.threaddump.enabled", "false").build();
        ScopedValue.where(PROGRAM, program).run(() -> LauncherFactory.create().execute(request, results));
        return results.getSummary().getTotalFailureCount() > 0;
    }
}
