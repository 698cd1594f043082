package dev.highlander.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One row of the twins' table: what an unguarded and a guarded program showed in one event. */
record TwinComparison(String program, String event, Map<String, String> plain, Map<String, String> guarded) {
    /** The only differences that are allowed; docs/guard/programs.md states each. */
    private static final List<Documented> DOCUMENTED = List.of(
            new Documented("added variables", "start", "variable HIGHLANDER_(EPOCH|POD_IP): absent -> .+"),
            new Documented("added mounts", "start", "mount /\\.highlander/.*: absent -> r[ow]"),
            new Documented("not PID 1", "start", "PID 1: yes -> no"),
            new Documented("not PID 1: default action", "unhandled signal", "program: runs -> stopped"),
            new Documented("no grpc-go in the User-Agent", "probes",
                    "user-agent: (kube-probe/\\S+) grpc-go/\\S+ -> \\1"),
            new Documented("stopped, and the standby runs", "node cut", "program: runs -> stopped|new starts: 0 -> 1"));

    private record Documented(String name, String event, String pattern) {}

    List<String> undocumented() {
        return differences().filter(difference -> documented(difference).isEmpty())
                .map(difference -> program + ": " + difference).toList();
    }

    /** Prints the row, and appends it to {@code twins.md} among the logs. */
    void report() {
        String result = differences().map(difference -> documented(difference).orElse("**" + difference + "**"))
                .distinct().collect(Collectors.joining("; "));
        String row = "| %s | %s | %s |%n".formatted(event, program,
                result.isEmpty() ? "same" : result.replace('|', '/'));
        System.out.print(row);
        Path table = Path.of(System.getProperty("e2e.logs"), "twins.md");
        try {
            if (!Files.exists(table)) {
                Files.writeString(table,
                        "| event | program | differences; undocumented ones in bold, as unguarded -> guarded |\n|---|---|---|\n");
            }
            Files.writeString(table, row, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Stream<String> differences() {
        return Stream.concat(plain.keySet().stream(), guarded.keySet().stream()).distinct().sorted()
                .filter(key -> !value(plain, key).equals(value(guarded, key)))
                .map(key -> key + ": " + value(plain, key) + " -> " + value(guarded, key));
    }

    private Optional<String> documented(String difference) {
        return DOCUMENTED.stream().filter(known -> known.event.equals(event) && difference.matches(known.pattern))
                .map(Documented::name).findFirst();
    }

    private static String value(Map<String, String> observed, String key) {
        return observed.getOrDefault(key, "absent");
    }
}
