package dev.highlander.resources.schema;

import dev.highlander.cron.internal.CrontabSyntax;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The formats of string fields. API servers also enforce the pattern and the length; the other checks run only in
 * Highlander.
 *
 * <p>The patterns avoid ambiguous backtracking, so matching takes linear time even on hostile input.
 */
public enum Format {
    /** Any string, up to a length that suits a script or an environment variable. */
    TEXT("", 65_536, "expected a text of at most 65536 characters"),
    /** A non-empty string. */
    FILLED("", 65_536, "expected a text that is not empty", text -> !text.isBlank()),
    /** An image reference. */
    IMAGE("^[^\\s]+$", 1024, "expected an image reference such as `busybox:1.36`"),
    /** RFC 1123 label. */
    NAME("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$", 63,
            "expected a DNS-1123 label: at most 63 lower-case letters, digits and `-`, beginning and ending with a letter or digit"),
    /** RFC 1123 subdomain. */
    SUBDOMAIN("^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$", 253,
            "expected a DNS-1123 subdomain: lower-case letters, digits, `-` and `.`, each part beginning and ending with a letter or digit"),
    /** RFC 1035 label, which names of Services are. */
    SERVICE_NAME("^[a-z]([-a-z0-9]*[a-z0-9])?$", 63,
            "expected a DNS-1035 label: at most 63 lower-case letters, digits and `-`, beginning with a letter"),
    /** A port's name. */
    PORT_NAME("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$", 15,
            "expected a port name: at most 15 lower-case letters, digits and `-`, at least one of them a letter",
            text -> text.chars().anyMatch(Character::isLetter) && !text.contains("--")),
    /** An environment variable's name as Kubernetes allows it. */
    VARIABLE("^[-._a-zA-Z][-._a-zA-Z0-9]*$", 1024,
            "expected a variable name: letters, digits, `_`, `-` and `.`, not beginning with a digit"),
    /** A Kubernetes resource quantity. */
    QUANTITY("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$", 32,
            "expected a quantity such as `250m`, `0.5`, `64Mi` or `1Gi`"),
    /** The rule that derives an object's shard key. */
    SHARD_KEY("^(uid|namespace|name|namespace/name|label:[A-Za-z0-9][-A-Za-z0-9_./]*|path:(\\.[A-Za-z0-9_-]+)+)$", 512,
            "expected `uid`, `namespace`, `name`, `namespace/name`, `label:NAME` or `path:.spec.customer`"),
    /** An HTTP or HTTPS URL. */
    HTTP_URL("^https?://[^\\s/]+[^\\s]*$", 2048, "expected a URL such as `http://receiver.default/keys`"),
    /** An API group and version. */
    API_VERSION("^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?v[a-z0-9]+$", 300,
            "expected an API version such as `v1` or `apps/v1`"),
    /** A kind of object. */
    KIND("^[A-Z][A-Za-z0-9]*$", 63, "expected a kind such as `ConfigMap`"),
    /** A duration in Go's notation. */
    DURATION("^([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$", 32, "expected a duration such as `30s`, `5m` or `1h30m`",
            text -> Spans.parse(text).isPresent()),
    /** Five fields of cron, one of its macros, or an interval. */
    CRON("^(@(yearly|annually|monthly|weekly|daily|midnight|hourly|manual)|@every ([0-9.]+(ns|us|µs|ms|s|m|h))+|[^\\s]+([ \\t]+[^\\s]+){4})$",
            256,
            "expected a cron schedule of five fields such as `*/5 * * * *`, or `@hourly`", CrontabSyntax::isValid),
    /** A time zone of the IANA database. */
    TIME_ZONE("^[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*$", 64, "expected a time zone such as `Europe/Berlin` or `Etc/UTC`",
            text -> ZoneId.getAvailableZoneIds().contains(text)),
    /** A positive number of things, or a share of them. */
    COUNT_OR_PERCENT("^([1-9][0-9]?|100)%?$", 4, "expected a number from 1 to 100, or a percentage such as `25%`"),
    /** An absolute file path. */
    ABSOLUTE_PATH("^/[^:\\x00]*$", 1024, "expected an absolute path without `:` or `..`",
            text -> !("/" + text + "/").contains("/../")),
    /** The path part of a URL. */
    URL_PATH("^/[^\\s]*$", 1024, "expected a path such as `/healthz`"),
    /** A label's or annotation's name. */
    LABEL_NAME(
            "^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$",
            317,
            "expected a label name such as `app` or `example.com/part-of`",
            text -> text.substring(text.indexOf('/') + 1).length() <= 63 && text.indexOf('/') <= 253),
    /** A label's value. */
    LABEL_VALUE("^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$", 63,
            "expected a label value: at most 63 letters, digits, `-`, `_` and `.`, beginning and ending with a letter or digit"),
    /** The name of an account of a machine. */
    USER("^[A-Za-z_][-A-Za-z0-9_.@]*$", 256,
            "expected the name of an account, such as `www-data`; for a number, use `securityContext.runAsUser`");

    private final Optional<Pattern> pattern;
    private final int longest;
    private final String expected;
    // Every one of them is a function without state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Predicate<String> further;

    Format(String pattern, int longest, String expected) {
        this(pattern, longest, expected, text -> true);
    }

    Format(String pattern, int longest, String expected, Predicate<String> further) {
        this.pattern = pattern.isEmpty() ? Optional.empty() : Optional.of(Pattern.compile(pattern));
        this.longest = longest;
        this.expected = expected;
        this.further = further;
    }

    /** Returns whether a text is of this format. */
    public boolean accepts(String text) {
        return text.length() <= longest && pattern.map(p -> p.matcher(text).matches()).orElse(true)
                && further.test(text);
    }

    /** Describes valid values, for error messages. */
    public String expected() {
        return expected;
    }

    /** Returns the regular expression that a text of this format matches as a whole, if there is one. */
    public Optional<String> pattern() {
        return pattern.map(Pattern::pattern);
    }

    int longest() {
        return longest;
    }

    /** Returns why a text is not of this format. */
    String explain(String rejected) {
        return this == CRON && rejected.length() <= longest ? CrontabSyntax.explain(rejected) : expected;
    }
}
