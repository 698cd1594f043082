package dev.highlander.controlplane.node.env;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapKeySelector;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Variables and command line of one container.
 *
 * @param variables in the order of their definition
 * @param command   the program, perhaps with arguments; empty when the container names none
 * @param arguments further arguments; may be empty
 */
public record Environment(Map<String, String> variables, List<String> command, List<String> arguments) {
    /** Like {@link #of(Container, PodFields, References, Map)}, without service variables. */
    public static Environment of(Container container, PodFields fields, References references)
            throws ConfigurationMissing {
        return of(container, fields, references, Map.of());
    }

    /**
     * Resolves a container's environment: service variables, then {@code envFrom}, then {@code env} in order. A value
     * may reference earlier variables, and a later definition wins. The command line may reference all of them.
     *
     * @param services the service environment variables
     * @throws ConfigurationMissing if a required object or key is missing
     */
    public static Environment of(Container container, PodFields fields, References references,
            Map<String, String> services) throws ConfigurationMissing {
        String namespace = fields.pod().getMetadata().getNamespace();
        Map<String, String> variables = new LinkedHashMap<>(services);
        for (EnvFromSource source : orEmpty(container.getEnvFrom())) {
            String prefix = source.getPrefix() == null ? "" : source.getPrefix();
            all(source, namespace, references).forEach((key, value) -> {
                if (isName(prefix + key)) {
                    variables.put(prefix + key, value);
                }
            });
        }
        for (EnvVar variable : orEmpty(container.getEnv())) {
            EnvVarSource from = variable.getValueFrom();
            if (from == null) {
                String value = variable.getValue() == null ? "" : variable.getValue();
                variables.put(variable.getName(), Expansion.expand(value, variables));
            } else {
                Optional<String> value = value(from, container, fields, namespace, references);
                value.ifPresent(found -> variables.put(variable.getName(), found));
            }
        }
        List<String> command = new ArrayList<>();
        orEmpty(container.getCommand()).forEach(word -> command.add(Expansion.expand(word, variables)));
        List<String> arguments = new ArrayList<>();
        orEmpty(container.getArgs()).forEach(word -> arguments.add(Expansion.expand(word, variables)));
        return new Environment(variables, command, arguments);
    }

    /** Replaces {@code $(NAME)} by the variables. */
    public String expand(String text) {
        return Expansion.expand(text, variables);
    }

    /** All variables that a source gives, without its prefix. */
    private static Map<String, String> all(EnvFromSource source, String namespace, References references)
            throws ConfigurationMissing {
        if (source.getConfigMapRef() != null) {
            String name = source.getConfigMapRef().getName();
            Optional<ConfigMap> map = references.configMap(namespace, name);
            if (map.isEmpty() && !Boolean.TRUE.equals(source.getConfigMapRef().getOptional())) {
                throw new ConfigurationMissing("configmap \"" + name + "\" not found");
            }
            return map.map(ConfigMap::getData).orElse(Map.of());
        }
        if (source.getSecretRef() != null) {
            String name = source.getSecretRef().getName();
            Optional<Secret> secret = references.secret(namespace, name);
            if (secret.isEmpty() && !Boolean.TRUE.equals(source.getSecretRef().getOptional())) {
                throw new ConfigurationMissing("secret \"" + name + "\" not found");
            }
            Map<String, String> decoded = new LinkedHashMap<>();
            secret.map(Secret::getData).orElse(Map.of()).forEach((key, value) -> decoded.put(key, decode(value)));
            return Collections.unmodifiableMap(decoded);
        }
        return Map.of();
    }

    private static Optional<String> value(EnvVarSource from, Container container, PodFields fields, String namespace,
            References references) throws ConfigurationMissing {
        if (from.getFieldRef() != null) {
            return Optional.of(fields.field(from.getFieldRef().getFieldPath()));
        }
        if (from.getResourceFieldRef() != null) {
            return Optional.of(fields.resource(from.getResourceFieldRef(), container));
        }
        if (from.getConfigMapKeyRef() != null) {
            ConfigMapKeySelector key = from.getConfigMapKeyRef();
            Optional<ConfigMap> map = references.configMap(namespace, key.getName());
            return pick("configmap", "ConfigMap", namespace, key.getName(), key.getKey(), key.getOptional(),
                    map.map(ConfigMap::getData), map.isPresent());
        }
        if (from.getSecretKeyRef() != null) {
            SecretKeySelector key = from.getSecretKeyRef();
            Optional<Secret> secret = references.secret(namespace, key.getName());
            return pick("secret", "Secret", namespace, key.getName(), key.getKey(), key.getOptional(),
                    secret.map(Secret::getData),
                    secret.isPresent()).map(Environment::decode);
        }
        throw new ConfigurationMissing("a variable's source is of a kind that this node does not know");
    }

    private static Optional<String> pick(String lower, String kind, String namespace, String name, String key,
            @Nullable Boolean optional, Optional<Map<String, String>> data, boolean present)
            throws ConfigurationMissing {
        Optional<String> value = data.flatMap(map -> Optional.ofNullable(map.get(key)));
        if (value.isEmpty() && !Boolean.TRUE.equals(optional)) {
            throw new ConfigurationMissing(present
                    ? "couldn't find key " + key + " in " + kind + " " + namespace + "/" + name
                    : lower + " \"" + name + "\" not found");
        }
        return value;
    }

    /** Whether Kubernetes accepts the variable name: printable ASCII except the equals sign. */
    private static boolean isName(String name) {
        return !name.isEmpty() && name.chars().allMatch(c -> c >= ' ' && c <= '~' && c != '=');
    }

    private static String decode(String value) {
        return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    }

    private static <T> List<T> orEmpty(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }
}
