package dev.highlander.resources.internal.config;

import dev.highlander.io.Hashes;
import dev.highlander.resources.document.Value;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Short SHA-256 digests of a config file and of its workloads. */
public final class Digests {
    private Digests() {}

    public static String of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String of(byte[] content) {
        return HexFormat.of().formatHex(Hashes.sha256(content), 0, 8);
    }

    /**
     * Independent of comments, layout, anchors, empty lists and the order of keys and workloads. It is taken of the document rather than
     * of the specs, so that controllers of different versions agree on it.
     */
    public static String ofWorkloads(List<Value.Mapping> sections) {
        String text = sections.stream().flatMap(lists -> lists.members().entrySet().stream())
                .flatMap(list -> list.getValue().value() instanceof Value.Sequence entries
                        ? entries.items().stream().map(entry -> list.getKey() + canonical(entry))
                        : Stream.empty())
                .sorted().collect(Collectors.joining());
        return of(text);
    }

    private static String canonical(Value value) {
        return switch (value) {
            case Value.Scalar scalar -> quoted(scalar.text());
            case Value.Sequence list ->
                list.items().stream().map(Digests::canonical).collect(Collectors.joining("", "[", "]"));
            case Value.Mapping mapping -> mapping.members().entrySet().stream().sorted(Map.Entry.comparingByKey())
                    .map(member -> quoted(member.getKey()) + canonical(member.getValue().value()))
                    .collect(Collectors.joining("", "{", "}"));
        };
    }

    private static String quoted(String text) {
        return text.length() + ":" + text;
    }
}
