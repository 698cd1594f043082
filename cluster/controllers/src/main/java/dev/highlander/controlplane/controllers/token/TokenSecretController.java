package dev.highlander.controlplane.controllers.token;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.authentication.TokenRequest;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Populates service account token Secrets, and deletes them when their ServiceAccount is gone.
 *
 * <p>Each token is bound to its Secret, so deleting the Secret revokes it.
 */
public final class TokenSecretController implements ControlLoop {
    /** The Secret type that this controller handles. */
    public static final String TYPE = "kubernetes.io/service-account-token";
    private static final Logger log = LoggerFactory.getLogger(TokenSecretController.class);
    private static final String ACCOUNT = "kubernetes.io/service-account.name";
    private static final String ACCOUNT_UID = "kubernetes.io/service-account.uid";
    private static final String TOKEN = "token";
    private static final String CA = "ca.crt";
    private static final String NAMESPACE = "namespace";
    /** The longest expiration that an API server allows. In practice a token lasts as long as its Secret. */
    private static final long SECONDS = 1L << 32;

    private final ClusterView view;
    private final Informer<Secret> secrets;
    private final Informer<ServiceAccount> accounts;
    private final Optional<String> rootCa;
    private final Controller<NamespacedName> controller;

    /**
     * Creates the controller without starting it.
     *
     * @param secrets must include those of type {@link #TYPE}
     * @param rootCa the cluster's CA certificate in PEM; if empty, the Secrets get none
     */
    public TokenSecretController(ClusterView view, Informer<Secret> secrets, Optional<String> rootCa) {
        this.view = view;
        this.secrets = secrets;
        this.accounts = view.all(ServiceAccount.class);
        this.rootCa = rootCa;
        this.controller = Controller.named("token-secrets").reconciler(this::reconcile).time(view.time()).build();
        secrets.feed(secret -> List.of(NamespacedName.of(secret)), controller::enqueue);
        accounts.feed(this::secretsOf, controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private List<NamespacedName> secretsOf(ServiceAccount account) {
        return secrets.list().stream()
                .filter(secret -> secret.getMetadata().getNamespace().equals(account.getMetadata().getNamespace())
                        && annotation(secret, ACCOUNT).equals(account.getMetadata().getName()))
                .map(NamespacedName::of).toList();
    }

    private Outcome reconcile(NamespacedName name) {
        Secret secret = secrets.get(name.toString());
        if (secret == null || !TYPE.equals(secret.getType()) || secret.getMetadata().getDeletionTimestamp() != null
                || annotation(secret, ACCOUNT).isEmpty()) {
            return Outcome.done();
        }
        ServiceAccount account = account(name.namespace(), annotation(secret, ACCOUNT));
        String uid = annotation(secret, ACCOUNT_UID);
        if (account == null || !(uid.isEmpty() || uid.equals(account.getMetadata().getUid()))) {
            delete(secret);
        } else if (uid.isEmpty() || data(secret).getOrDefault(TOKEN, "").isEmpty()
                || !wanted(secret, account).equals(data(secret))) {
            fill(secret, account);
        }
        return Outcome.done();
    }

    /** Falls back to the API server, so that a stale cache cannot cause a Secret's deletion. */
    private @Nullable ServiceAccount account(String namespace, String name) {
        ServiceAccount known = accounts.get(namespace + "/" + name);
        return known != null ? known : view.client().serviceAccounts().inNamespace(namespace).withName(name).get();
    }

    /** Returns the Secret's desired data, keeping an existing token. */
    private Map<String, String> wanted(Secret secret, ServiceAccount account) {
        Map<String, String> wanted = new HashMap<>(data(secret));
        wanted.put(NAMESPACE, encoded(account.getMetadata().getNamespace()));
        rootCa.ifPresent(pem -> wanted.put(CA, encoded(pem)));
        return wanted;
    }

    private void fill(Secret secret, ServiceAccount account) {
        Map<String, String> data = wanted(secret, account);
        if (requireNonNullElse(data.get(TOKEN), "").isEmpty()) {
            TokenRequest request = new TokenRequestBuilder().withNewSpec().withExpirationSeconds(SECONDS)
                    .withNewBoundObjectRef().withApiVersion("v1").withKind("Secret")
                    .withName(secret.getMetadata().getName()).withUid(secret.getMetadata().getUid())
                    .endBoundObjectRef().endSpec().build();
            data.put(TOKEN, encoded(view.client().serviceAccounts().inNamespace(secret.getMetadata().getNamespace())
                    .withName(account.getMetadata().getName()).tokenRequest(request).getStatus().getToken()));
        }
        view.client().secrets().inNamespace(secret.getMetadata().getNamespace())
                .resource(new SecretBuilder(secret).withData(data).editMetadata()
                        .addToAnnotations(ACCOUNT_UID, account.getMetadata().getUid()).endMetadata().build())
                .update();
    }

    private void delete(Secret secret) {
        String name = secret.getMetadata().getName();
        try {
            view.client().raw("/api/v1/namespaces/" + secret.getMetadata().getNamespace() + "/secrets/" + name,
                    "DELETE",
                    new DeleteOptionsBuilder().withNewPreconditions().withUid(secret.getMetadata().getUid())
                            .endPreconditions().build());
            log.info("secret={} deleted: its service account {} is gone", NamespacedName.of(secret),
                    annotation(secret, ACCOUNT));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
    }

    private static Map<String, String> data(Secret secret) {
        return requireNonNullElse(secret.getData(), Map.of());
    }

    private static String annotation(Secret secret, String name) {
        return requireNonNullElse(secret.getMetadata().getAnnotations(), Map.<String, String>of())
                .getOrDefault(name, "");
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
