package dev.highlander.app.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** A table in the style of {@code kubectl}: columns fit their content, and are three spaces apart. */
public final class Table {
    private static final int GAP = 3;

    private final List<List<String>> rows = new ArrayList<>();
    private final int[] widths;

    /** A table with these columns. */
    public Table(List<String> head) {
        this.widths = new int[head.size()];
        row(head);
    }

    /** Adds a row, with a text for each column. */
    public void row(List<String> texts) {
        List<String> cells = texts.stream().map(Printable::line).toList();
        if (cells.size() != widths.length) {
            throw new IllegalArgumentException(cells.size() + " cells for " + widths.length + " columns");
        }
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.max(widths[i], cells.get(i).codePointCount(0, cells.get(i).length()));
        }
        rows.add(cells);
    }

    /** Prints the new rows, and on the first call the header. Later rows align with earlier ones if they fit. */
    public void print(PrintWriter out) {
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = row.get(i);
                line.append(cell).repeat(' ', widths[i] - cell.codePointCount(0, cell.length()) + GAP);
            }
            out.println(line.toString().stripTrailing());
        }
        rows.clear();
        out.flush();
    }
}
