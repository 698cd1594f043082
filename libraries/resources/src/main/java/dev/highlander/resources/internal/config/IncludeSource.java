package dev.highlander.resources.internal.config;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Supplies the files that a config file includes. */
@FunctionalInterface
public interface IncludeSource {
    String KEY = "include";

    /**
     * Returns the text of each file.
     *
     * @param folder the value of the key, which may be relative
     * @param at where that is written
     */
    Map<Path, String> read(Path folder, Location at, Problems problems);

    /** Returns the folder that a config file includes, if it names a valid one. */
    static Optional<Path> folderOf(Value document, Problems problems) {
        Value.Member member = document instanceof Value.Mapping top ? top.members().get(KEY) : null;
        if (member == null) {
            return Optional.empty();
        }
        Value value = member.value();
        String expected = "expected the path of one folder, such as `up.d`";
        if (value instanceof Value.Scalar scalar && !scalar.isNull() && !scalar.text().isBlank()
                && !scalar.text().contains("*")) {
            try {
                return Optional.of(Path.of(scalar.text()));
            } catch (InvalidPathException e) {
                expected += ": " + e.getReason();
            }
        }
        problems.add(Problem.error(value.at(), KEY, value.describe(), expected));
        return Optional.empty();
    }
}
