package dev.highlander.resources.document;

/**
 * The source location of a configuration value, for error messages.
 *
 * @param source a file's name, {@code "environment variable NAME"}, {@code "flag --name"} or the name of an object
 * @param line the line number, starting at 1; zero if the source has no lines
 * @param column the column number, starting at 1; zero if the source has no columns
 */
public record Location(String source, int line, int column) {

    /** Returns a location in something that has no lines. */
    public static Location of(String source) {
        return new Location(source, 0, 0);
    }

    /**
     * Returns {@code file:line:column}, which editors and terminals turn into a link, or only the source if it has no
     * lines.
     */
    @Override
    public String toString() {
        return line == 0 ? source : source + ":" + line + ":" + column;
    }
}
