package dev.highlander.e2e.generated;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the revisions of one workload with its case's tool. A Helm release holds exactly the manifest, as a post-renderer would leave it. */
final class Installer {
    private final Testbed testbed;
    private final Manifest manifest;
    private final Records records;
    private final Tool tool;
    private final String namespace;
    private final Map<Revision, String> rendered = new HashMap<>();
    /** What each revision of the Helm release holds, from revision 1. */
    private final List<Revision> releases = new ArrayList<>();

    Installer(Testbed testbed, String namespace, Manifest manifest, Records records) {
        this.testbed = testbed;
        this.namespace = namespace;
        this.manifest = manifest;
        this.records = records;
        this.tool = manifest.testCase().tool();
    }

    /** Renders a revision once, through {@code inject} if it is injected, and keeps it with the records. */
    String render(Revision revision) {
        return rendered.computeIfAbsent(revision, _ -> {
            String plain = manifest.render(revision);
            String yaml = revision.isInjected() && !manifest.isTwin() ? testbed.inject(plain) : plain;
            records.write(revision.toString().replace(' ', '-') + ".yaml", yaml);
            return yaml;
        });
    }

    void createPrerequisites() {
        run(manifest.prerequisites(), "kubectl create -f -");
    }

    void apply(Revision revision) {
        write(revision, switch (tool) {
            case HELM_3 -> "--install";
            case HELM_4 -> "--install --server-side=true --force-conflicts";
            case CLIENT_SIDE_APPLY -> "apply";
            case SERVER_SIDE_APPLY -> "apply --server-side --force-conflicts";
        });
    }

    void replace(Revision revision) {
        write(revision, switch (tool) {
            case HELM_3 -> "--force";
            case HELM_4 -> "--server-side=false --force-replace";
            case CLIENT_SIDE_APPLY -> "replace --save-config";
            case SERVER_SIDE_APPLY -> "replace";
        });
    }

    void rollBack(Revision revision) {
        helm("rollback " + manifest.name() + " " + (releases.lastIndexOf(revision) + 1)
                + (tool == Tool.HELM_4 ? " --server-side=true --force-conflicts" : ""));
        releases.add(revision);
    }

    /** Removes what runs. The agent's rights, the Lease and Helm's own records go with the namespace. */
    void uninstall() {
        run("", "kubectl delete deployments,statefulsets,services,secrets,persistentvolumeclaims,persistentvolumes"
                + " --wait=false -l app=" + manifest.name());
    }

    /** Runs a command line, split at spaces, in the workload's namespace. */
    void run(String input, String line) {
        testbed.run(input, List.of((line + " -n " + namespace).split(" ", -1)));
    }

    private void write(Revision revision, String arguments) {
        if (tool.isHelm()) {
            records.write("chart/Chart.yaml", "{apiVersion: v2, name: generated, version: 1.0.0}\n");
            records.write("chart/templates/all.yaml", "{{ .Files.Get \"objects\" }}\n");
            records.write("chart/objects", render(revision));
            helm("upgrade " + manifest.name() + " " + records.folder().resolve("chart") + " " + arguments);
            releases.add(revision);
        } else {
            run(render(revision), "kubectl " + arguments + " -f -");
        }
    }

    private void helm(String line) {
        String program = tool == Tool.HELM_3 ? System.getProperty("e2e.helm3", "helm3") : "helm";
        testbed.run("", Stream.concat(Stream.of(program, "-n", namespace), Stream.of(line.split(" ", -1))).toList());
    }
}
