package dev.highlander.resources.document;

import dev.highlander.io.FileText;
import dev.highlander.resources.document.Value.Look;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Parses YAML or JSON into {@link Value} trees. Booleans and numbers are read as kubectl reads them, and anchors and
 * merge keys ({@code <<}) are supported.
 *
 * <p>To protect the stack and the heap, a document is rejected if it has:
 *
 * <ul>
 * <li>more than {@value #MOST_CHARACTERS} characters;
 * <li>more than {@value TreeGrower#DEEPEST} levels of nesting;
 * <li>more than {@value TreeGrower#MOST_VALUES} values after its aliases are expanded;
 * <li>aliases that add more than {@value TreeGrower#MOST_ALIASED} characters; or
 * <li>an alias inside its own anchor.
 * </ul>
 */
public final class YamlDocument {
    /** A Kubernetes object is at most 1.5 MiB; a list of workloads much less. */
    static final int MOST_CHARACTERS = 1 << 20;
    /** How much larger a manifest may be, which can be a list of objects. */
    static final int MANIFEST_FACTOR = 16;

    static final String QUOTE_STAR = "put a value that begins with `*` in quotes, as in `schedule: \"*/5 * * * *\"`";

    private static final Set<String> TYPED = Set.of(Tag.INT.getValue(), Tag.FLOAT.getValue(), Tag.BOOL.getValue(),
            Tag.NULL.getValue());

    private YamlDocument() {}

    /**
     * Reads a file that has one document, not counting empty ones.
     *
     * @param source the file's name, for messages
     * @param text the file's content
     * @param problems collects validation errors
     * @return the tree; empty if the document is empty or cannot be read as YAML at all (then with a problem)
     */
    public static Optional<Value> read(String source, String text, Problems problems) {
        return read(source, text, MOST_CHARACTERS, new TreeGrower(problems, true), problems).stream().findFirst();
    }

    /**
     * Reads a third-party Kubernetes manifest. It may be sixteen times as large as a config file. If a key is repeated,
     * the last value wins, as in kubectl.
     */
    public static Optional<Value> readManifest(String source, String text, Problems problems) {
        return read(source, text, MOST_CHARACTERS * MANIFEST_FACTOR, new TreeGrower(problems, true, true), problems)
                .stream().findFirst();
    }

    /**
     * Reads all documents of a file, leaving out the empty ones.
     *
     * @return none if the text cannot be read as YAML (then with a problem)
     */
    public static List<Value> readAll(String source, String text, Problems problems) {
        return read(source, text, MOST_CHARACTERS, new TreeGrower(problems, false), problems);
    }

    private static List<Value> read(String source, String text, int most, TreeGrower tree, Problems problems) {
        if (text.length() > most) {
            problems.add(Problem.missing(Location.of(source), "",
                    "expected at most " + most + " characters but found " + text.length()));
            return List.of();
        }
        // One buffer for everything, rewritten escapes included: the parser fails on a surrogate pair at the end of a buffer.
        int capacity = 4 * text.length() + 2;
        LoadSettings settings = LoadSettings.builder().setLabel(source).setBufferSize(capacity)
                .setCodePointLimit(capacity).build();
        try {
            for (Event event : new Parse(settings).parseString(KubectlSyntax.normalize(text, settings))) {
                if (!grow(tree, event, source)) {
                    return List.of();
                }
            }
        } catch (MarkedYamlEngineException e) {
            problems.add(Problem.missing(
                    e.getProblemMark().map(mark -> at(source, mark)).orElseGet(() -> Location.of(source)), "",
                    "this is not valid YAML: " + (isAboutAlias(e) ? "malformed alias" : e.getProblem()))
                    .hinting(text.contains("\u00A0") ? Optional.of(noBreakSpaceHint(text)) : hint(e)));
            return List.of();
        } catch (YamlEngineException e) {
            problems.add(Problem.missing(Location.of(source), "", "this is not valid YAML: " + e.getMessage()));
            return List.of();
        }
        return tree.documents();
    }

    /** The parser's message then quotes a part of the value, which may be a password that begins with a star. */
    private static boolean isAboutAlias(MarkedYamlEngineException error) {
        return String.valueOf(error.getContext()).contains("alias");
    }

    /** Text that was copied from a web page has them, and YAML does not take them for spaces. */
    private static String noBreakSpaceHint(String text) {
        long line = text.substring(0, text.indexOf('\u00A0') + 1).lines().count();
        return "line " + line + " has a no-break space; outside a quoted value, replace each by an ordinary space";
    }

    /** The usual cause of a syntax error is a value that needs quotes, such as a schedule or a shell command. */
    private static Optional<String> hint(MarkedYamlEngineException error) {
        String problem = String.valueOf(error.getProblem());
        if (isAboutAlias(error)) {
            return Optional.of(QUOTE_STAR);
        }
        if (problem.contains("'@'")) {
            return Optional.of("put a value that begins with `@` in quotes, as in `schedule: \"@hourly\"`");
        }
        return problem.contains("mapping values are not allowed")
                ? Optional.of("check the indentation, and put a value that contains `: ` in quotes")
                : Optional.empty();
    }

    /** Decodes a file as people save it, in UTF-8 or UTF-16. */
    public static String text(byte[] file) {
        return FileText.decodeKeepingUtf8Mark(file);
    }

    private static boolean grow(TreeGrower tree, Event event, String source) {
        Location at = event.getStartMark().map(mark -> at(source, mark)).orElseGet(() -> Location.of(source));
        return switch (event.getEventId()) {
            case Scalar -> {
                ScalarEvent scalar = (ScalarEvent) event;
                yield tree.scalar(new Value.Scalar(at, scalar.getValue(), look(scalar)), anchor(scalar.getAnchor()),
                        scalar.isPlain());
            }
            case SequenceStart -> tree.open(at, false, anchor(((SequenceStartEvent) event).getAnchor()));
            case MappingStart -> tree.open(at, true, anchor(((MappingStartEvent) event).getAnchor()));
            case SequenceEnd, MappingEnd -> tree.close();
            case Alias -> tree.alias(at, ((AliasEvent) event).getAlias().getValue());
            case DocumentStart -> tree.document(at);
            case StreamStart, StreamEnd, DocumentEnd, Comment -> true;
        };
    }

    private static Optional<String> anchor(Optional<org.snakeyaml.engine.v2.common.Anchor> anchor) {
        return anchor.map(org.snakeyaml.engine.v2.common.Anchor::getValue);
    }

    private static Look look(ScalarEvent scalar) {
        String tag = scalar.getTag().orElse("");
        boolean typed = tag.isEmpty() ? scalar.isPlain() : TYPED.contains(tag);
        return typed ? PlainScalars.look(scalar.getValue()) : Look.TEXT;
    }

    private static Location at(String source, Mark mark) {
        return new Location(source, mark.getLine() + 1, mark.getColumn() + 1);
    }
}
