package dev.highlander.controlplane.apiserver.expressions;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import dev.highlander.controlplane.apiserver.expressions.FunctionTable.Parameter;
import dev.highlander.controlplane.apiserver.schema.internal.GoUrl;
import java.util.ArrayList;
import java.util.List;

/** Kubernetes' CEL regex and URL libraries, and the string function {@code format}. */
final class TextFunctions {
    private static final Parameter TEXT = new Parameter(SimpleType.STRING, String.class);
    private static final Parameter COUNT = new Parameter(SimpleType.INT, Long.class);
    private static final Parameter URL = new Parameter(OpaqueType.create("kubernetes.URL"), GoUrl.class);

    private TextFunctions() {}

    static void addTo(FunctionTable table) {
        ListType texts = ListType.create(SimpleType.STRING);
        table.member("find", SimpleType.STRING, arguments -> {
            List<String> found = findAll(arguments, 1);
            return found.isEmpty() ? "" : found.getFirst();
        }, TEXT, TEXT);
        table.member("findAll", texts, arguments -> findAll(arguments, Long.MAX_VALUE), TEXT, TEXT);
        table.member("findAll", texts, arguments -> findAll(arguments, limit((Long) arguments[2])), TEXT, TEXT, COUNT);
        table.member("format", SimpleType.STRING,
                arguments -> TextFormat.format((String) arguments[0], (List<?>) arguments[1]), TEXT,
                new Parameter(ListType.create(SimpleType.DYN), List.class));
        table.global("url", URL.type(), arguments -> url((String) arguments[0]), TEXT);
        table.global("isURL", SimpleType.BOOL, arguments -> GoUrl.isValid((String) arguments[0]), TEXT);
        table.member("getScheme", SimpleType.STRING, arguments -> url(arguments).scheme(), URL);
        table.member("getHost", SimpleType.STRING, arguments -> url(arguments).host(), URL);
        table.member("getHostname", SimpleType.STRING, arguments -> url(arguments).hostname(), URL);
        table.member("getPort", SimpleType.STRING, arguments -> url(arguments).port(), URL);
        table.member("getEscapedPath", SimpleType.STRING, arguments -> url(arguments).escapedPath(), URL);
        table.member("getQuery", MapType.create(SimpleType.STRING, texts), arguments -> url(arguments).query(), URL);
    }

    private static GoUrl url(Object[] arguments) {
        return (GoUrl) arguments[0];
    }

    private static long limit(long limit) {
        return limit < 0 ? Long.MAX_VALUE : limit;
    }

    private static List<String> findAll(Object[] arguments, long limit) {
        Matcher matcher = Pattern.compile((String) arguments[1]).matcher((String) arguments[0]);
        List<String> found = new ArrayList<>();
        while (found.size() < limit && matcher.find()) {
            found.add(matcher.group());
        }
        return found;
    }

    private static GoUrl url(String text) {
        try {
            return GoUrl.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("URL parse error during conversion from string: " + e.getMessage(), e);
        }
    }
}
