package dev.highlander.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.io.FileTree;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A test program for another language's Kubernetes client library.
 *
 * @param language the language
 * @param file its resource name
 * @param interpreters the candidate interpreters; the first that has the library is used
 * @param probe arguments with which an interpreter succeeds only if the library is installed
 * @param need what to install if it is missing
 */
record ClientScript(String language, String file, List<String> interpreters, List<String> probe, String need) {
    private static final int SECONDS = 120;

    static final ClientScript PYTHON = new ClientScript("Python", "kubernetes_client.py",
            List.of("/usr/bin/python3", "python3"), List.of("-c", "import kubernetes"), "python3-kubernetes of Debian");
    static final ClientScript RUBY = new ClientScript("Ruby", "kubeclient.rb", List.of("/usr/bin/ruby", "ruby"),
            List.of("-e", "require 'kubeclient'"), "ruby-kubeclient of Debian");
    static final ClientScript JAVASCRIPT = new ClientScript("JavaScript", "client_node.mjs", List.of("node"),
            List.of("--input-type=module", "-e", "import '@kubernetes/client-node'"),
            "Node.js 26, npm and its registry, for @kubernetes/client-node");

    /**
     * Installs any npm dependencies, and copies the program.
     *
     * @param folder the destination of both
     */
    void prepare(Path folder) throws IOException, InterruptedException {
        copy(file, folder);
        if (equals(JAVASCRIPT)) {
            // An earlier installation may have been interrupted. npm's cache saves the downloads.
            FileTree.delete(folder.resolve("node_modules"));
            copy("package.json", folder);
            run(folder, List.of("npm", "install", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts",
                    "--loglevel=error"));
        }
    }

    private static void copy(String file, Path folder) throws IOException {
        try (InputStream script = ClientScript.class.getResourceAsStream("/clients/" + file)) {
            Files.write(folder.resolve(file), Objects.requireNonNull(script, file).readAllBytes());
        }
    }

    /** The first interpreter that has the library, if any. */
    Optional<String> interpreter(Path folder) {
        return interpreters.stream().filter(interpreter -> {
            List<String> command = new ArrayList<>(List.of(interpreter));
            command.addAll(probe);
            try {
                return run(folder, command);
            } catch (IOException e) {
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }).findFirst();
    }

    private static boolean run(Path folder, List<String> command) throws IOException, InterruptedException {
        Process process = ChildProcesses.start(new ProcessBuilder(command).directory(folder.toFile())
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD));
        if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            return false;
        }
        return process.exitValue() == 0;
    }

    /**
     * Runs the program and waits for it.
     *
     * @param namespace an unused name for its namespace and its CRDs' API group
     * @return its standard output, followed by its standard error
     */
    String run(String interpreter, Path folder, Path kubeconfig, String namespace) {
        try {
            Path errors = Files.createTempFile(folder, "errors", "");
            ProcessBuilder program = new ProcessBuilder(interpreter, file).directory(folder.toFile())
                    .redirectError(errors.toFile());
            program.environment().put("KUBECONFIG", kubeconfig.toString());
            program.environment().put("NAMESPACE", namespace);
            Process process = ChildProcesses.start(program);
            Thread.ofVirtual().start(() -> {
                try {
                    if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
                        process.destroyForcibly();
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            String said = new String(process.getInputStream().readAllBytes(), UTF_8);
            return said + Files.readString(errors).lines().map(line -> "# " + line + "\n").reduce("", String::concat);
        } catch (IOException e) {
            throw new UncheckedIOException(language, e);
        }
    }
}
