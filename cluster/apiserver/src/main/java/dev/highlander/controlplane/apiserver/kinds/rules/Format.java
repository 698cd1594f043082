package dev.highlander.controlplane.apiserver.kinds.rules;

import dev.highlander.controlplane.apiserver.schema.NameFormats;
import java.util.List;

/**
 * Kubernetes' rules for names, labels and keys.
 *
 * @deprecated use {@link NameFormats}
 */
@Deprecated
public final class Format {
    private Format() {}

    /** As {@link NameFormats#dnsLabel}. */
    public static List<String> dnsLabel(String text) {
        return NameFormats.dnsLabel(text);
    }

    /** As {@link NameFormats#dnsSubdomain}. */
    public static List<String> dnsSubdomain(String text) {
        return NameFormats.dnsSubdomain(text);
    }

    /** As {@link NameFormats#dns1035Label}. */
    public static List<String> dns1035Label(String text) {
        return NameFormats.dns1035Label(text);
    }

    /** As {@link NameFormats#pathSegment}. */
    public static List<String> pathSegment(String text) {
        return NameFormats.pathSegment(text);
    }

    /** As {@link NameFormats#qualifiedName}. */
    public static List<String> qualifiedName(String text) {
        return NameFormats.qualifiedName(text);
    }

    /** As {@link NameFormats#labelValue}. */
    public static List<String> labelValue(String text) {
        return NameFormats.labelValue(text);
    }

    /** As {@link NameFormats#configKey}. */
    public static List<String> configKey(String text) {
        return NameFormats.configKey(text);
    }

    /** As {@link NameFormats#portName}. */
    public static List<String> portName(String text) {
        return NameFormats.portName(text);
    }

    /** As {@link NameFormats#environmentName}. */
    public static List<String> environmentName(String text) {
        return NameFormats.environmentName(text);
    }

    /** As {@link NameFormats#port}. */
    public static List<String> port(long number) {
        return NameFormats.port(number);
    }
}
