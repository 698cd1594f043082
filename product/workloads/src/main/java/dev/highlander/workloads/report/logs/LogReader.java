package dev.highlander.workloads.report.logs;

import dev.highlander.resources.custom.RunHistory;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Loggable;
import io.fabric8.kubernetes.client.dsl.TailPrettyLoggable;
import io.fabric8.kubernetes.client.dsl.TimeTailPrettyLoggable;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads the requested part of a container's log, or of the lines that the history has saved. */
public record LogReader(KubernetesClient client, WorkloadLogs.Part part) {
    InputStream readContainer(Pod pod, String defaultContainer, boolean previous) {
        var container = client.pods().resource(pod).inContainer(part.container().orElse(defaultContainer));
        var formatted = part.timestamps() ? container.usingTimestamps() : container;
        TimeTailPrettyLoggable instance = previous ? formatted.terminated() : formatted;
        TailPrettyLoggable period = instance;
        if (part.last().isPresent()) {
            period = instance.sinceSeconds(part.last().get());
        } else if (part.since().isPresent()) {
            period = instance.sinceTime(part.since().get().toString());
        }
        Loggable lines = part.tail().isPresent() ? period.tailingLines(part.tail().get()) : period;
        return lines.withReadyWaitTimeout(0).getLogInputStream();
    }

    /**
     * Reads saved lines, each of which begins with its time and a space.
     *
     * @param trailer lines to append, which do not count towards the tail
     */
    InputStream readSaved(String saved, List<String> trailer) {
        List<String> lines = new ArrayList<>(List.of(saved.split("\n", -1)));
        lines.removeIf(String::isEmpty);
        int tail = part.tail().orElse(lines.size());
        int excess = lines.size() - tail;
        int skipped = Math.clamp(excess, 0, lines.size());
        lines.addAll(trailer);
        StringBuilder text = new StringBuilder();
        for (String line : lines.subList(skipped, lines.size())) {
            int start = part.timestamps() ? 0 : line.indexOf(' ') + 1;
            text.append(line.substring(start)).append('\n');
        }
        return new ByteArrayInputStream(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** The text of the line that follows the saved lines of a program that has exited. */
    static String describe(RunHistory.Exit exit) {
        return "pod " + exit.pod() + " exited with code " + exit.exitCode() + " at " + exit.time();
    }
}
