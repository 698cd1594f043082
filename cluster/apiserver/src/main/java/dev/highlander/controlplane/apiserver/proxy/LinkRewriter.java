package dev.highlander.controlplane.apiserver.proxy;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the links in a proxied response so that they point back through the proxy.
 *
 * @param prefix the proxy's path for the upstream, without a trailing slash
 */
record LinkRewriter(String prefix, Upstream upstream) {
    /** Matches an HTML comment or a start tag. Group 1 is the tag's name. */
    private static final Pattern TAG = Pattern
            .compile("(?s)<!--.*?(?:-->|\\z)|<([A-Za-z]++)(?:\"[^\"]*+\"|'[^']*+'|[^<>])*+>");
    private static final Pattern ATTRIBUTE = Pattern
            .compile("\\s([^\\s=]++)\\s*+=\\s*+(?:\"([^\"]*+)\"|'([^']*+)'|([^\\s>]++))");
    private static final Set<String> URL_ATTRIBUTES = Set.of("action", "background", "cite", "classid", "codebase",
            "data", "formaction", "href", "icon", "longdesc", "manifest", "poster", "profile", "src", "usemap");
    private static final Set<String> RAW_TEXT = Set.of("script", "style", "textarea");

    /** A URL of the upstream or an absolute path gets the prefix; relative links and other hosts' stay. */
    String rewrite(String url) {
        String own = upstream.scheme() + "://" + upstream.authority();
        String path = url.startsWith(own + "/") ? url.substring(own.length()) : url;
        if (!path.startsWith("/") || path.startsWith("//")) {
            return url;
        }
        return path.startsWith(prefix + "/") ? path : prefix + path;
    }

    /** The page with the links in its tags rewritten; all other bytes stay, in any encoding that extends ASCII. */
    byte[] rewrite(byte[] page) {
        String html = new String(page, StandardCharsets.ISO_8859_1);
        StringBuilder out = new StringBuilder(html.length());
        Matcher tag = TAG.matcher(html);
        int copied = 0;
        int from = 0;
        while (tag.find(from)) {
            from = tag.end();
            if (tag.group(1) == null) {
                continue;
            }
            Matcher attribute = ATTRIBUTE.matcher(html).region(tag.start(), tag.end());
            while (attribute.find()) {
                if (URL_ATTRIBUTES.contains(attribute.group(1).toLowerCase(Locale.ROOT))) {
                    int value = attribute.group(2) != null ? 2 : attribute.group(3) != null ? 3 : 4;
                    out.append(html, copied, attribute.start(value)).append(rewrite(attribute.group(value)));
                    copied = attribute.end(value);
                }
            }
            if (RAW_TEXT.contains(tag.group(1).toLowerCase(Locale.ROOT))) {
                Matcher end = Pattern.compile("</" + tag.group(1), Pattern.CASE_INSENSITIVE).matcher(html);
                from = end.find(from) ? end.start() : html.length();
            }
        }
        return out.append(html, copied, html.length()).toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
