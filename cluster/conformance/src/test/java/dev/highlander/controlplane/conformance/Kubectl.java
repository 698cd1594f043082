package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The real {@code kubectl}, in a namespace of a cluster. Where it is not installed, tests that need it are skipped. */
record Kubectl(SimulatedCluster cluster, TestNamespace here) {
    /** Runs a command that must succeed, and returns its output. */
    String run(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Tools.require("kubectl").toString(), "--kubeconfig", cluster.kubeconfig().toString(),
                        "--namespace", here.name()));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as("%s: %s", String.join(" ", words), said).isZero();
        return said;
    }
}
