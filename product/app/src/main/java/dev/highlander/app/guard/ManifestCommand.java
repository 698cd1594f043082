package dev.highlander.app.guard;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.workloads.injected.manifest.Manifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that reads a manifest and prints it changed. That also makes it a Helm post-renderer and a Kustomize function. */
abstract class ManifestCommand implements Callable<Integer> {
    private static final int MAX_BYTES = 64 << 20;

    @Option(names = {"-f",
        "--filename"}, paramLabel = "FILE", description = "The manifest. Default: -, standard input.")
    @Nullable
    String filename;

    @Option(names = "--only", paramLabel = "NAME", split = ",", description = "Only the objects of these names. Default: those that an annotation enables, else all.")
    List<String> only = new ArrayList<>();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        String file = Objects.requireNonNullElse(filename, "-");
        Manifest manifest = Manifest.read(file.equals("-") ? "standard input" : file, read(file));
        String text = withOptions(manifest.functionConfig()).edit(manifest,
                warning -> spec.commandLine().getErr().println(Printable.text("highlander: warning: " + warning)));
        // UTF-8 whatever the locale is.
        System.out.write(text.getBytes(StandardCharsets.UTF_8));
        System.out.flush();
        return ExitCode.OK;
    }

    /** Returns what is printed. */
    abstract String edit(Manifest manifest, Consumer<String> warnings);

    /** This command with a function's settings, such as {@code leaseDuration}, as further options. */
    private ManifestCommand withOptions(Map<String, JsonNode> config) {
        if (config.isEmpty()) {
            return this;
        }
        Stream<String> options = config.entrySet().stream().filter(entry -> !entry.getValue().isNull())
                .flatMap(entry -> (entry.getValue().isArray()
                        ? entry.getValue().valueStream()
                        : Stream.of(entry.getValue()))
                        .map(value -> "--"
                                + entry.getKey().replaceAll("([a-z])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT)
                                + "=" + (value.isValueNode() ? value.asText() : value.toString())));
        CommandLine command = new CommandLine(getClass()).setOverwrittenOptionsAllowed(true);
        try {
            command.parseArgs(
                    Stream.concat(spec.commandLine().getParseResult().originalArgs().stream().skip(1), options)
                            .toArray(String[]::new));
        } catch (CommandLine.ParameterException e) {
            throw new UserError("functionConfig: " + e.getMessage() + "; its keys are the options of `highlander "
                    + spec.name() + "`");
        }
        return command.getCommand();
    }

    private static String read(String file) {
        if (!file.equals("-") && Files.isDirectory(Path.of(file))) {
            throw new UserError("-f: `" + file + "` is a directory; pass a manifest, or pipe the output of"
                    + " `helm template` or `kubectl kustomize` into `-f -`");
        }
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new UserError(file + ": expected at most 64 MiB; pass its parts one by one");
            }
            return YamlDocument.text(bytes);
        } catch (IOException e) {
            throw new UserError("-f: `" + file + "` cannot be read (" + e.getClass().getSimpleName()
                    + "); expected a manifest, or - for standard input");
        }
    }
}
