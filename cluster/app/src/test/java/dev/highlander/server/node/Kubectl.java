package dev.highlander.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The host's kubectl, if installed.
 *
 * @param directory a scratch directory
 * @param webSockets whether it may stream over WebSockets instead of SPDY
 */
record Kubectl(Path kubeconfig, Path directory, boolean webSockets) {
    Kubectl(Path kubeconfig, Path directory) {
        this(kubeconfig, directory, true);
    }

    record Result(int code, String output, String error) {}

    /** Skips the test if kubectl is missing. */
    static void assume() {
        Tools.require("kubectl");
    }

    Kubectl with(boolean sockets) {
        return new Kubectl(kubeconfig, directory, sockets);
    }

    Process start(String... words) throws IOException {
        List<String> all = new ArrayList<>(List.of(Tools.require("kubectl").toString()));
        all.addAll(List.of(words));
        return ChildProcesses.start(builder(all));
    }

    Result run(String input, String... words) throws IOException, InterruptedException {
        return finish(start(words), input);
    }

    /** Runs kubectl in a terminal of 24 rows and 81 columns, with the given input. */
    Result inTerminal(String words, String typed) throws IOException, InterruptedException {
        Process terminal = ChildProcesses.start(builder(List.of("script", "-qefc",
                "stty rows 24 cols 81; exec " + Tools.require("kubectl") + " " + words, "/dev/null")));
        return finish(terminal, typed);
    }

    private ProcessBuilder builder(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().put("KUBECONFIG", kubeconfig.toString());
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("KUBECTL_REMOTE_COMMAND_WEBSOCKETS", Boolean.toString(webSockets));
        builder.environment().put("KUBECTL_PORT_FORWARD_WEBSOCKETS", Boolean.toString(webSockets));
        return builder;
    }

    private static Result finish(Process process, String input) throws IOException, InterruptedException {
        StringBuilder error = new StringBuilder();
        Thread listening = Thread.ofPlatform().start(() -> {
            try {
                error.append(new String(process.getErrorStream().readAllBytes(), UTF_8));
            } catch (IOException e) {
                error.append(e);
            }
        });
        try (OutputStream words = process.getOutputStream()) {
            words.write(input.getBytes(UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        listening.join();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        return new Result(process.waitFor(), output, error.toString());
    }
}
