package dev.highlander.reconcile.informer;

import java.io.IOException;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * A string deserializer that interns short strings. Nearly every string in ten thousand pods is a Kubernetes keyword
 * ({@code Always}, {@code TCP}) or the name of a namespace, node or image, so duplicates would take most of a cache's
 * memory.
 *
 * <p>It uses a direct-mapped table of recent strings; a hit allocates nothing. Races are harmless: at worst a string is
 * duplicated.
 */
final class StringInterner extends StdScalarDeserializer<String> {
    private static final long serialVersionUID = 1;

    /** A power of two. */
    private static final int SLOTS = 1 << 12;
    /** Longer strings rarely repeat. */
    private static final int LONGEST = 64;

    // Strings are immutable, so they are safe to publish without synchronization.
    private static final @Nullable String[] KNOWN = new @Nullable String[SLOTS];

    StringInterner() {
        super(String.class);
    }

    @Override
    public @Nullable String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_STRING)) {
            int length = parser.getTextLength();
            if (length <= LONGEST) {
                return of(parser.getTextCharacters(), parser.getTextOffset(), length);
            }
        }
        return StringDeserializer.instance.deserialize(parser, context);
    }

    /** Returns the interned string for these characters. */
    static String of(char[] characters, int offset, int length) {
        int hash = length;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + characters[i];
        }
        int place = (hash ^ (hash >>> 12)) & (SLOTS - 1);
        String known = KNOWN[place];
        if (known != null && isSame(known, characters, offset, length)) {
            return known;
        }
        String text = new String(characters, offset, length);
        KNOWN[place] = text;
        return text;
    }

    private static boolean isSame(String known, char[] characters, int offset, int length) {
        if (known.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (known.charAt(i) != characters[offset + i]) {
                return false;
            }
        }
        return true;
    }
}
