package dev.highlander.server.envtest;

import dev.highlander.app.cli.UserError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A command line of {@code kube-apiserver}. It remembers which flags were read, so that the others can be reported. */
final class KubeApiServerFlags {
    /** Flags that envtest always passes and that have no effect here. */
    private static final Set<String> IRRELEVANT = Set.of("etcd-servers", "service-account-issuer", "advertise-address",
            "allow-privileged=true", "authorization-mode=RBAC", "insecure-port=0");

    private final Map<String, List<String>> values = new LinkedHashMap<>();
    private final Set<String> read = new HashSet<>();

    /** Reads {@code --name=value}, {@code --name value} and {@code --name}, which means true. */
    KubeApiServerFlags(List<String> arguments) {
        List<String> words = arguments.stream().filter(word -> !word.isEmpty()).toList();
        for (int i = 0; i < words.size(); i++) {
            if (!words.get(i).startsWith("-")) {
                throw new UserError("argument " + (i + 1) + " is no flag; expected --NAME=VALUE");
            }
            String[] flag = words.get(i).replaceFirst("^--?", "").split("=", 2);
            boolean separate = flag.length == 1 && i + 1 < words.size() && !words.get(i + 1).startsWith("-");
            String value = flag.length == 2 ? flag[1] : separate ? words.get(++i) : "true";
            values.computeIfAbsent(flag[0], _ -> new ArrayList<>()).add(value);
        }
    }

    /** The last value. */
    Optional<String> get(String name) {
        read.add(name);
        return Optional.ofNullable(values.get(name)).map(List::getLast).filter(value -> !value.isEmpty());
    }

    /** The last value, converted by a function that throws {@link IllegalArgumentException}. */
    <T> Optional<T> get(String name, String expected, Function<String, T> convert) {
        return get(name).map(value -> {
            try {
                return convert.apply(value);
            } catch (IllegalArgumentException e) {
                throw new UserError("--" + name + " " + value + ": expected " + expected);
            }
        });
    }

    /** All values of a flag that takes a list. */
    List<String> all(String name) {
        read.add(name);
        return values.getOrDefault(name, List.of()).stream().flatMap(value -> List.of(value.split(",", -1)).stream())
                .filter(value -> !value.isEmpty()).toList();
    }

    /** The names of unread flags that would affect a real server. Values are omitted because they may be secret. */
    List<String> ignored() {
        return values.entrySet().stream().filter(flag -> !read.contains(flag.getKey())
                && !IRRELEVANT.contains(flag.getKey())
                && !IRRELEVANT.contains(flag.getKey() + "=" + flag.getValue().getLast()))
                .map(flag -> "--" + flag.getKey()).toList();
    }
}
