package dev.highlander.controlplane.conformance;

import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The real {@code kubectl}, in a namespace of a cluster. Where it is not installed, tests that need it are skipped. */
record Kubectl(SimulatedCluster cluster, TestNamespace here) {
    /** Runs a command that must succeed, and returns its output. */
    String run(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Tools.require("kubectl").toString(), "--kubeconfig", cluster.kubeconfig().toString(),
                        "--namespace", here.name()));
        command.addAll(List.of(words));
        return ProcessResult.of(new ProcessBuilder(command)).successfulOutput();
    }
}
