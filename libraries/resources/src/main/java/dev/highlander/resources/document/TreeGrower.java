package dev.highlander.resources.document;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Value} tree from the events of a YAML parser. It uses no recursion, and limits the tree's depth and
 * size.
 *
 * <p>Each method returns whether parsing may continue. If it returns {@code false}, it has reported the reason as a
 * problem.
 */
final class TreeGrower {
    static final int DEEPEST = 64;
    static final int MOST_VALUES = 200_000;
    /** How many characters of names and values aliases may add. */
    static final int MOST_ALIASED = 4 << 20;

    private final Problems problems;
    private final Deque<Branch> open = new ArrayDeque<>();
    private final Map<String, Counted> anchors = new HashMap<>();
    private final List<Value> documents = new ArrayList<>();
    private final boolean single;
    private final boolean manifest;
    private @Nullable Location documentAt;
    private int values;
    private long aliased;

    /** With {@code single}, a second document that is not empty is a problem. */
    TreeGrower(Problems problems, boolean single) {
        this(problems, single, false);
    }

    /** A {@code manifest} may be much larger, and of its duplicate keys the last one counts. */
    TreeGrower(Problems problems, boolean single, boolean manifest) {
        this.manifest = manifest;
        this.single = single;
        this.problems = problems;
    }

    /** The documents that are complete and not empty. */
    List<Value> documents() {
        return List.copyOf(documents);
    }

    /** Anchors do not outlive their document. */
    boolean document(Location at) {
        documentAt = at;
        anchors.clear();
        return true;
    }

    boolean scalar(Value.Scalar scalar, Optional<String> anchor, boolean plain) {
        Branch branch = open.peek();
        if (branch != null && branch.wantsName()) {
            anchor.ifPresent(name -> anchors.put(name, new Counted(scalar, 1, scalar.text().length())));
            branch.name(scalar, plain);
            return true;
        }
        return put(new Counted(scalar, 1, scalar.text().length()), anchor, 1);
    }

    boolean open(Location at, boolean mapping, Optional<String> anchor) {
        Branch parent = open.peek();
        if (parent != null && parent.wantsName()) {
            problems.add(Problem.missing(at, "", "a name must be a single word, not a list or a mapping"));
            return false;
        }
        if (open.size() >= DEEPEST) {
            problems.add(Problem.missing(at, "", "nested deeper than " + DEEPEST + " levels"));
            return false;
        }
        // The name now means the value being read: an alias to it before its end would be a cycle.
        anchor.ifPresent(anchors::remove);
        open.push(new Branch(at, mapping, anchor, problems));
        return true;
    }

    boolean close() {
        Branch done = open.pop();
        return put(new Counted(done.value(), done.count, done.characters), done.anchor, 1);
    }

    boolean alias(Location at, String name) {
        Counted target = anchors.get(name);
        if (target == null) {
            // An unknown name is not shown: it may be a password that begins with a star.
            boolean within = open.stream().anyMatch(b -> b.anchor.equals(Optional.of(name)));
            problems.add(Problem.missing(at, "", within
                    ? "alias `*" + name + "` is used inside its own anchor"
                    : "this alias names no anchor above it")
                    .hinting(within ? Optional.empty() : Optional.of(YamlDocument.QUOTE_STAR)));
            return false;
        }
        aliased += target.characters;
        if (aliased > MOST_ALIASED) {
            problems.add(Problem.missing(at, "", "expected aliases to add at most " + MOST_ALIASED + " characters"));
            return false;
        }
        Branch branch = open.peek();
        if (branch != null && branch.wantsName()) {
            if (target.value instanceof Value.Scalar scalar) {
                branch.name(new Value.Scalar(at, scalar.text(), scalar.look()), false);
                return true;
            }
            problems.add(Problem.missing(at, "", "a name must be a single word, not a list or a mapping"));
            return false;
        }
        return put(target, Optional.empty(), target.count);
    }

    private boolean put(Counted counted, Optional<String> anchor, int cost) {
        values += cost;
        int most = manifest ? MOST_VALUES * YamlDocument.MANIFEST_FACTOR : MOST_VALUES;
        if (values > most) {
            problems.add(Problem.missing(counted.value.at(), "",
                    "expected at most " + most + " values after expanding aliases"));
            return false;
        }
        anchor.ifPresent(name -> anchors.put(name, counted));
        Branch branch = open.peek();
        if (branch != null) {
            branch.put(counted, manifest);
        } else if (!counted.value.isNull()) {
            if (single && !documents.isEmpty()) {
                problems.add(Problem.missing(Objects.requireNonNull(documentAt), "",
                        "expected one document but a second one begins here; remove the `---` line"));
                return false;
            }
            documents.add(counted.value);
        }
        return true;
    }

    /** A finished value and how many values and characters it holds, itself included, with each alias counted as what it stands for. */
    private record Counted(Value value, int count, long characters) {}

    /** A list or mapping that is still being read. */
    private static final class Branch {
        private final Location at;
        private final boolean mapping;
        private final Optional<String> anchor;
        private final Problems problems;
        private final List<Value> items = new ArrayList<>();
        private final Map<String, Value.Member> members = new LinkedHashMap<>();
        private final Map<String, Value.Member> merged = new LinkedHashMap<>();
        private Value.@Nullable Scalar name;
        private boolean merge;
        private int count = 1;
        private long characters;

        Branch(Location at, boolean mapping, Optional<String> anchor, Problems problems) {
            this.at = at;
            this.mapping = mapping;
            this.anchor = anchor;
            this.problems = problems;
        }

        boolean wantsName() {
            return mapping && name == null;
        }

        void name(Value.Scalar scalar, boolean plain) {
            name = scalar;
            characters += scalar.text().length();
            merge = plain && scalar.text().equals("<<");
        }

        void put(Counted counted, boolean lastKeyCounts) {
            count += counted.count;
            characters += counted.characters;
            Value.Scalar key = name;
            if (key == null) {
                items.add(counted.value);
                return;
            }
            name = null;
            if (merge) {
                merge(key, counted.value);
                return;
            }
            if (lastKeyCounts) {
                members.remove(key.text());
            }
            Value.Member before = members.putIfAbsent(key.text(), new Value.Member(key.at(), counted.value));
            if (before != null) {
                problems.add(Problem.missing(key.at(), key.text(),
                        "duplicate key, first used in line " + before.nameAt().line() + "; remove one of the two"));
            }
        }

        /** Applies a merge key. The mapping's own keys take precedence, and then those of earlier sources. */
        private void merge(Value.Scalar key, Value source) {
            switch (source) {
                case Value.Mapping m -> m.members().forEach(merged::putIfAbsent);
                case Value.Sequence s -> s.items().forEach(item -> merge(key, item));
                case Value.Scalar s ->
                    problems.add(Problem.error(key.at(), "<<", s.describe(),
                            "expected a mapping or a list of mappings to merge"));
            }
        }

        Value value() {
            if (!mapping) {
                return new Value.Sequence(at, items);
            }
            merged.forEach(members::putIfAbsent);
            return new Value.Mapping(at, members);
        }
    }
}
