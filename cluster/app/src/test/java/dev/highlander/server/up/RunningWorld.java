package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.highlander.app.Main;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Output;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.server.processes.ControllerGroup;
import dev.highlander.server.store.DataDirectory;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs {@code highlander up --ephemeral} in this JVM on free ports, which are parsed from its output. */
public final class RunningWorld implements AutoCloseable {
    private final StringWriter said = new StringWriter();
    private final DataDirectory directory = DataDirectory.temporary();
    private final Running running;
    private final KubernetesClient kubectl;

    private RunningWorld(Path file, ServiceRange services) throws IOException, InterruptedException {
        Supplier<LoadedConfig> configuration = () -> Configuration.load(file, Map.of("--port", "0", "--id", "tester"));
        LoadedConfig loaded = configuration.get();
        running = Running.start(loaded, true, directory,
                ClusterOptions.passing(services), ControllerGroup.of(1),
                new Output(new PrintWriter(said)));
        running.follow(loaded, configuration);
        running.announce();
        Config config = Config.fromKubeconfig(Path.of(find("/\\S*kubeconfig", said())).toFile());
        kubectl = new KubernetesClientBuilder().withConfig(config).build();
    }

    /** Starts it with a configuration, which is written into the folder. */
    public static RunningWorld start(Path folder, String configuration) throws IOException, InterruptedException {
        return start(folder, configuration, TestServices.RANGE);
    }

    /** The same with other service addresses, for a second cluster. */
    static RunningWorld start(Path folder, String configuration, ServiceRange services)
            throws IOException, InterruptedException {
        return new RunningWorld(Files.writeString(folder.resolve("config.yaml"), configuration), services);
    }

    /** The console's URL, with a trailing slash. */
    public URI console() {
        return URI.create(find("https?://127\\.0\\.0\\.1:\\d+/", said()));
    }

    /** The console's JSON for a workload; empty if it is unknown. */
    public JsonNode workload(String name) {
        try (InputStream answer = console().resolve("/api/workloads/" + name).toURL().openStream()) {
            return new ObjectMapper().readTree(answer).path("data");
        } catch (FileNotFoundException e) {
            return MissingNode.getInstance();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The result of a command. */
    record Printed(int code, String out, String err) {}

    /** Runs a command of the CLI against the console. */
    Printed cli(String... arguments) {
        return command(Stream.concat(Stream.of(arguments), Stream.of("--port", Integer.toString(console().getPort())))
                .toArray(String[]::new));
    }

    /** Runs a command of the CLI as it is given. */
    static Printed command(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
                .execute(arguments);
        return new Printed(code, out.toString(), err.toString());
    }

    /** A client of the kubeconfig that was written. */
    public KubernetesClient kubectl() {
        return kubectl;
    }

    /** The kubeconfig that was written. */
    public Path kubeconfig() {
        return Path.of(find("/\\S*kubeconfig", said()));
    }

    /** What was printed so far. */
    String said() {
        return said.toString();
    }

    /** Begins as {@link #close} does, and kills the programs when {@code forced} completes. */
    void stop(CompletionStage<?> forced) throws InterruptedException {
        running.stop(forced, false);
    }

    /** Stops everything, as Ctrl-C does. */
    @Override
    public void close() {
        kubectl.close();
        try {
            running.stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.close();
            directory.close();
        }
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(pattern + " in " + text).isTrue();
        return matcher.group();
    }
}
