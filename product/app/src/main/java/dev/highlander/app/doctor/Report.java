package dev.highlander.app.doctor;

import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.UserError;
import dev.highlander.reconcile.MissingPermission;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs checks and prints their findings as they come, or as one JSON document at the end. */
final class Report {
    private final PrintWriter out;
    private final boolean json;
    private final List<Entry> findings = new ArrayList<>();

    record Entry(String check, Finding.Level level, String message, String remedy) {}

    Report(PrintWriter out, boolean json) {
        this.out = out;
        this.json = json;
    }

    static void printJson(Map<String, Object> document, PrintWriter out) {
        out.println(JsonMapper.builder().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build()
                .valueToTree(document).toPrettyString());
        out.flush();
    }

    /** Returns whether nothing failed, so that checks which depend on this one make sense. */
    boolean run(String name, Check check) throws InterruptedException {
        List<Finding> found;
        try {
            found = check.run();
        } catch (UserError | IllegalArgumentException e) {
            found = List.of(Finding.fail(String.valueOf(e.getMessage()), "correct that and run this again"));
        } catch (KubernetesClientException e) {
            found = List.of(Finding.fail(MissingPermission.explain(
                    e.getStatus() == null
                            ? String.valueOf(e.getMessage())
                            : String.valueOf(e.getStatus().getMessage())),
                    "check that the API server is healthy and accepts the kubeconfig's credentials"));
        }
        found.forEach(finding -> add(name, finding));
        return found.stream().noneMatch(finding -> finding.level() == Finding.Level.FAIL);
    }

    void add(String name, Finding finding) {
        findings.add(new Entry(name, finding.level(), finding.message(), finding.remedy()));
        if (json) {
            return;
        }
        out.printf("%-4s  %-12s  %s%n", finding.level(), name, finding.message().replaceAll("\\s*\\R\\s*", " "));
        finding.remedy().lines().forEach(line -> out.printf("%20s-> %s%n", "", Printable.line(line)));
        out.flush();
    }

    /** Prints the totals, and returns whether nothing failed. */
    boolean finish() {
        if (json) {
            printJson(Map.of("findings", findings, "failures", count(Finding.Level.FAIL), "warnings",
                    count(Finding.Level.WARN),
                    "notChecked", count(Finding.Level.SKIP)), out);
        } else {
            out.printf(Locale.ROOT, "%nfailures: %d, warnings: %d, not checked: %d%n", count(Finding.Level.FAIL),
                    count(Finding.Level.WARN),
                    count(Finding.Level.SKIP));
            out.flush();
        }
        return count(Finding.Level.FAIL) == 0;
    }

    private long count(Finding.Level level) {
        return findings.stream().filter(finding -> finding.level() == level).count();
    }
}
