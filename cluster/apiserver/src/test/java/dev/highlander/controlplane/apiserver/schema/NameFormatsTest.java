package dev.highlander.controlplane.apiserver.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;

/** Compares the hand-written validators with Kubernetes' regular expressions. */
class NameFormatsTest {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?");
    private static final Pattern SUBDOMAIN = Pattern.compile(LABEL + "(\\." + LABEL + ")*");
    private static final Pattern OLD_LABEL = Pattern.compile("[a-z]([-a-z0-9]*[a-z0-9])?");
    private static final Pattern QUALIFIED = Pattern.compile("([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]");
    private static final Pattern KEY = Pattern.compile("[-._a-zA-Z0-9]+");

    @Property(seed = "1")
    void loopsAgreeWithKubernetesExpressions(
            @ForAll @StringLength(max = 8) @Chars({'a', 'Z', '0', '-', '.', '_', '/', ' '}) String text) {
        assertThat(NameFormats.dnsLabel(text).isEmpty()).isEqualTo(LABEL.matcher(text).matches());
        assertThat(NameFormats.dnsSubdomain(text).isEmpty()).isEqualTo(SUBDOMAIN.matcher(text).matches());
        assertThat(NameFormats.dns1035Label(text).isEmpty()).isEqualTo(OLD_LABEL.matcher(text).matches());
        assertThat(NameFormats.labelValue(text).isEmpty())
                .isEqualTo(text.isEmpty() || QUALIFIED.matcher(text).matches());
        assertThat(NameFormats.configKey(text).isEmpty())
                .isEqualTo(KEY.matcher(text).matches() && !text.equals(".") && !text.startsWith(".."));
        int slash = text.indexOf('/');
        boolean prefixed = slash < 0 || SUBDOMAIN.matcher(text.substring(0, slash)).matches();
        assertThat(NameFormats.qualifiedName(text).isEmpty())
                .isEqualTo(prefixed && QUALIFIED.matcher(text.substring(slash + 1)).matches());
    }

    @Test
    void lengthsAreLimited() {
        assertThat(NameFormats.dnsLabel("a".repeat(63))).isEmpty();
        assertThat(NameFormats.dnsLabel("a".repeat(64))).containsExactly("must be no more than 63 characters");
        assertThat(NameFormats.dnsSubdomain("a".repeat(254))).containsExactly("must be no more than 253 characters");
        assertThat(NameFormats.qualifiedName("x/" + "a".repeat(64)))
                .containsExactly("name part must be no more than 63 characters");
    }

    @Test
    void rejectsDnsLabelWithDots() {
        assertThat(NameFormats.dnsLabel("a.b")).containsExactly("must not contain dots");
    }

    @Test
    void portNamesNeedALetter() {
        assertThat(NameFormats.portName("web-1")).isEmpty();
        assertThat(NameFormats.portName("80")).containsExactly("must contain at least one letter (a-z)");
        assertThat(NameFormats.portName("a--b")).containsExactly("must not contain consecutive hyphens");
        assertThat(NameFormats.portName("-a")).containsExactly("must not begin or end with a hyphen");
    }

    @Test
    void pathSegmentsMayBeAlmostAnything() {
        assertThat(List.of("system:node:x", "A B", "ü"))
                .allSatisfy(name -> assertThat(NameFormats.pathSegment(name)).isEmpty());
        assertThat(NameFormats.pathSegment("a/b%c")).containsExactly("may not contain '/'", "may not contain '%'");
        assertThat(NameFormats.pathSegment("..")).containsExactly("may not be '..'");
    }
}
