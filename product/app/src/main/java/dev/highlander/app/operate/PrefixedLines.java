package dev.highlander.app.operate;

import java.io.PrintWriter;
import java.io.Writer;

/** Begins each line with the name of its source. Closing it ends an unfinished line, and leaves the writer below open. */
final class PrefixedLines extends Writer {
    private final PrintWriter out;
    private final String prefix;
    private boolean inLine;

    PrefixedLines(PrintWriter out, String source) {
        this.out = out;
        this.prefix = source + " | ";
    }

    @Override
    public void write(char[] text, int offset, int length) {
        int start = offset;
        for (int i = offset; i < offset + length; i++) {
            if (!inLine) {
                out.write(prefix);
            }
            inLine = text[i] != '\n';
            if (!inLine) {
                out.write(text, start, i + 1 - start);
                start = i + 1;
            }
        }
        out.write(text, start, offset + length - start);
    }

    @Override
    public void flush() {
        out.flush();
    }

    @Override
    public void close() {
        if (inLine) {
            out.write('\n');
        }
        inLine = false;
    }
}
