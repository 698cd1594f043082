package dev.highlander.resources.document;

import java.util.BitSet;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.scanner.Scanner;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.ScalarToken;

/**
 * Rewrites syntax that kubectl accepts and our parser does not: tabs between tokens, tab-indented JSON, the escapes of
 * YAML 1.1, and byte order marks in concatenated files. Values and line numbers stay the same.
 *
 * <p>What a tab or a backslash means depends on whether it is inside a scalar. So a masked copy is scanned first, to
 * find the scalars.
 */
final class KubectlSyntax {
    private static final Pattern BYTE_ORDER_MARK = Pattern.compile("(?m)^\uFEFF");
    private static final Map<Integer, String> ESCAPES = Map.of((int) '\'', "x27", (int) 'L', "u2028", (int) 'P',
            "u2029", (int) '\t', "t");

    private KubectlSyntax() {}

    static String normalize(String original, LoadSettings settings) {
        String text = BYTE_ORDER_MARK.matcher(original).replaceAll("");
        if (text.indexOf('\t') < 0 && text.indexOf('\\') < 0) {
            return text;
        }
        int[] points = text.codePoints().toArray();
        int[] masked = mask(points, text.stripLeading().startsWith("{"));
        BitSet scalars = new BitSet();
        BitSet doubleQuoted = new BitSet();
        String maskedText = new String(masked, 0, masked.length);
        try {
            Scanner scanner = new ScannerImpl(settings, new StreamReader(settings, maskedText));
            while (scanner.hasNext()) {
                if (scanner.next() instanceof ScalarToken scalar) {
                    int from = scalar.getStartMark().orElseThrow().getIndex();
                    int to = scalar.getEndMark().orElseThrow().getIndex();
                    scalars.set(from, to);
                    doubleQuoted.set(from, to, scalar.getStyle() == ScalarStyle.DOUBLE_QUOTED);
                }
            }
        } catch (YamlEngineException ignored) {
            // The parser meets the same error in the masked text, and reports it.
            return maskedText;
        }
        StringBuilder result = new StringBuilder(text.length());
        boolean escaped = false;
        for (int i = 0; i < points.length; i++) {
            String escape = escaped ? ESCAPES.get(points[i]) : null;
            result.append(escape != null ? escape : Character.toString(scalars.get(i) ? points[i] : masked[i]));
            escaped = !escaped && points[i] == '\\' && doubleQuoted.get(i);
        }
        return result.toString();
    }

    /** Blanks every tab that is not YAML indentation, and the backslash of each unsupported escape. */
    private static int[] mask(int[] points, boolean json) {
        int[] masked = points.clone();
        boolean indentation = true;
        boolean escaped = false;
        for (int i = 0; i < points.length; i++) {
            int point = points[i];
            if (escaped && ESCAPES.containsKey(point)) {
                masked[i - 1] = '_';
            }
            if (point == '\t' && (json || !indentation)) {
                masked[i] = ' ';
            }
            escaped = !escaped && point == '\\';
            indentation = point == '\n' || point == '\r' || (indentation && (point == ' ' || point == '\t'));
        }
        return masked;
    }
}
