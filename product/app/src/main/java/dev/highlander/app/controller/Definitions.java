package dev.highlander.app.controller;

import dev.highlander.app.cli.Aside;
import dev.highlander.app.cli.UserError;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.objects.MarkedObject;
import io.fabric8.kubernetes.api.model.APIResourceList;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs our CRDs. They are handled as JSON trees, because binding them takes longer than installing them. */
public final class Definitions {
    private static final Logger LOG = LoggerFactory.getLogger(Definitions.class);
    private static final Pattern RELEASE = Pattern.compile("([0-9]{1,9})\\.([0-9]{1,9})\\.([0-9]{1,9})");
    private static final long ESTABLISHED_SECONDS = 60;
    private static final int CONFLICT_RETRIES = 5;
    /**
     * The retries of a request that times out, or gets a 429 or a 5xx. With the client's backoff, they span about 20 s.
     */
    private static final int REQUEST_RETRIES = 10;
    private static final String BY_HAND = "kubectl apply --server-side -f deploy/crds";

    /** Saves the client a search through all of its kinds. */
    private static final ResourceDefinitionContext KIND = new ResourceDefinitionContext.Builder()
            .withGroup("apiextensions.k8s.io").withVersion("v1").withKind("CustomResourceDefinition")
            .withPlural("customresourcedefinitions").withNamespaced(false).build();

    private Definitions() {}

    /**
     * Creates or updates the CRDs and waits until they are served. An account that may not read or change existing ones
     * uses them as they are. A CRD of a newer release is never replaced: the API server would erase its new fields
     * from every object.
     *
     * @param group the API group of which they are installed, one of {@link CustomResources#definitions(String)}
     * @throws UserError if one is missing and this account may not create it
     */
    public static void install(KubernetesClient client, String group) throws IOException, InterruptedException {
        // Our clients leave retries to the reconciliation loops, and none runs yet. This one shares the caller's connections.
        KubernetesClient retrying = client
                .newClient(new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                        .withRequestRetryBackoffLimit(REQUEST_RETRIES).build())
                .adapt(KubernetesClient.class);
        List<GenericKubernetesResource> definitions = CustomResources.definitions(group);
        Map<String, String> denied = new LinkedHashMap<>();
        try (Aside aside = new Aside()) {
            List<Future<Optional<String>>> denials = new ArrayList<>();
            for (GenericKubernetesResource definition : definitions) {
                denials.add(aside.begin(() -> install(retrying, definition, CONFLICT_RETRIES)));
            }
            for (int i = 0; i < denials.size(); i++) {
                String name = definitions.get(i).getMetadata().getName();
                Aside.of(denials.get(i)).ifPresent(denial -> denied.put(name, denial));
            }
        }
        if (denied.isEmpty()) {
            return;
        }
        // Discovery is open to every account.
        APIResourceList served = retrying
                .getApiResources(group + "/" + definitions.getFirst().get("spec", "versions", 0, "name"));
        List<String> missing = denied.keySet().stream().filter(name -> served == null
                || served.getResources().stream().noneMatch(resource -> name.equals(resource.getName() + "." + group)))
                .toList();
        if (!missing.isEmpty()) {
            throw new UserError(
                    "CRDs are not installed (" + String.join(", ", missing) + "): " + denied.get(missing.getFirst())
                            + ", or have an administrator run `" + BY_HAND + "`");
        }
        LOG.warn("CRDs may be of another version ({}): {}, or have an administrator run `{}`",
                String.join(", ", denied.keySet()), denied.values().iterator().next(), BY_HAND);
    }

    /** How an installed definition compares with this version's. */
    public enum State {
        /** Not installed. */
        MISSING,
        /** Of another version. */
        DIFFERENT,
        /** This version's. */
        CURRENT,
        /** Of a newer release, as after a rollback. */
        NEWER
    }

    /**
     * Compares, and changes nothing.
     *
     * @throws KubernetesClientException if the definition cannot be read
     */
    public static State state(KubernetesClient client, GenericKubernetesResource definition) {
        GenericKubernetesResource present = client.genericKubernetesResources(KIND).resource(definition).get();
        if (present == null) {
            return State.MISSING;
        }
        if (isNewer(present, definition)) {
            return State.NEWER;
        }
        return contains(present.get("spec"), definition.get("spec")) ? State.CURRENT : State.DIFFERENT;
    }

    /** Returns why the API server forbade it, if it did. */
    private static Optional<String> install(KubernetesClient client, GenericKubernetesResource definition,
            int retries) {
        Resource<GenericKubernetesResource> resource = client.genericKubernetesResources(KIND).resource(definition);
        try {
            GenericKubernetesResource present = resource.get();
            if (present == null) {
                resource.create();
                present = resource.get();
            } else if (isNewer(present, definition)) {
                LOG.info("keeping the CRD of a newer release crd={}", present.getMetadata().getName());
            } else if (!contains(present.get("spec"), definition.get("spec"))) {
                definition.getMetadata().setResourceVersion(present.getMetadata().getResourceVersion());
                present = client.genericKubernetesResources(KIND).resource(definition).update();
            }
            if (!isEstablished(present)) {
                resource.waitUntilCondition(Definitions::isEstablished, ESTABLISHED_SECONDS, TimeUnit.SECONDS);
            }
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (retries > 0 && e.getCode() == 409) {
                // Another controller was first, or our own request that timed out: read it again.
                definition.getMetadata().setResourceVersion(null);
                return install(client, definition, retries - 1);
            }
            Optional<String> denial = MissingPermission.in(e).map(MissingPermission::toString);
            if (denial.isEmpty() && e.getCode() != 403) {
                throw e;
            }
            return denial.or(() -> Optional.of(String.valueOf(e.getMessage())));
        }
    }

    private static boolean isNewer(GenericKubernetesResource present, GenericKubernetesResource own) {
        return Arrays.compare(release(present), release(own)) > 0;
    }

    /** Major, minor and patch; none for a CRD of 0.7.0 or earlier, which names no release. */
    private static int[] release(GenericKubernetesResource definition) {
        Matcher numbers = RELEASE.matcher(new MarkedObject(definition).annotation(CustomResources.RELEASE_ANNOTATION));
        if (!numbers.lookingAt()) {
            return new int[0];
        }
        return IntStream.of(1, 2, 3).map(group -> Integer.parseInt(numbers.group(group))).toArray();
    }

    /** Whether the installed CRD matches, apart from defaults that the API server has added. */
    private static boolean contains(@Nullable Object present, @Nullable Object wanted) {
        return switch (wanted) {
            case Map<?, ?> map -> present instanceof Map<?, ?> other && map.entrySet().stream()
                    .allMatch(entry -> contains(other.get(entry.getKey()), entry.getValue()));
            case List<?> list -> {
                if (!(present instanceof List<?> other) || other.size() != list.size()) {
                    yield false;
                }
                boolean all = true;
                for (int i = 0; i < list.size(); i++) {
                    all &= contains(other.get(i), list.get(i));
                }
                yield all;
            }
            case Number number -> present instanceof Number other && other.doubleValue() == number.doubleValue();
            case null, default -> Objects.equals(present, wanted);
        };
    }

    private static boolean isEstablished(@Nullable GenericKubernetesResource definition) {
        return definition != null && definition.get("status", "conditions") instanceof List<?> conditions
                && conditions.stream().anyMatch(condition -> condition instanceof Map<?, ?> map
                        && "Established".equals(map.get("type")) && "True".equals(map.get("status")));
    }
}
