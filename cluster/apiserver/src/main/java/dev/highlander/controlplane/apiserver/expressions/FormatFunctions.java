package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.types.ListType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.highlander.controlplane.apiserver.expressions.FunctionTable.Parameter;
import dev.highlander.controlplane.apiserver.schema.Formats;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Kubernetes' named formats: {@code format.dns1123Label().validate(text)} and {@code format.named(name)}. */
final class FormatFunctions {
    private static final Parameter TEXT = new Parameter(SimpleType.STRING, String.class);
    private static final Parameter FORMAT = new Parameter(OpaqueType.create("kubernetes.NamedFormat"), Named.class);

    private static final Map<String, Function<String, List<String>>> FORMATS = Map.ofEntries(
            Map.entry("dns1123Label", NameFormats::dnsLabel),
            Map.entry("dns1123Subdomain", NameFormats::dnsSubdomain),
            Map.entry("dns1035Label", NameFormats::dns1035Label),
            Map.entry("qualifiedName", NameFormats::qualifiedName),
            Map.entry("dns1123LabelPrefix", text -> NameFormats.dnsLabel(NameFormats.completed(text))),
            Map.entry("dns1123SubdomainPrefix", text -> NameFormats.dnsSubdomain(NameFormats.completed(text))),
            Map.entry("dns1035LabelPrefix", text -> NameFormats.dns1035Label(NameFormats.completed(text))),
            Map.entry("labelValue", NameFormats::labelValue),
            Map.entry("uri", ofSchemas("uri", "invalid URI for request")),
            Map.entry("uuid", ofSchemas("uuid", "does not match the UUID format")),
            Map.entry("byte", ofSchemas("byte", "invalid base64")),
            Map.entry("date", ofSchemas("date", "invalid date")),
            Map.entry("datetime", ofSchemas("datetime", "invalid datetime")));

    private record Named(Function<String, List<String>> check) {}

    private FormatFunctions() {}

    static void addTo(FunctionTable table) {
        for (String name : FORMATS.keySet()) {
            table.global("format." + name, FORMAT.type(), _ -> new Named(Objects.requireNonNull(FORMATS.get(name))));
        }
        table.global("format.named", OptionalType.create(FORMAT.type()),
                arguments -> Optional.ofNullable(FORMATS.get((String) arguments[0])).map(Named::new), TEXT);
        table.member("validate", OptionalType.create(ListType.create(SimpleType.STRING)), arguments -> {
            List<String> messages = ((Named) arguments[0]).check.apply((String) arguments[1]);
            return messages.isEmpty() ? Optional.empty() : Optional.of(messages);
        }, FORMAT, TEXT);
    }

    private static Function<String, List<String>> ofSchemas(String format, String message) {
        return text -> Formats.matches(format, text) ? List.of() : List.of(message);
    }
}
