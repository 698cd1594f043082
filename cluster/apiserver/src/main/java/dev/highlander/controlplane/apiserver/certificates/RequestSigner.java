package dev.highlander.controlplane.apiserver.certificates;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.internal.renewal.NodeRenewalSigner;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.objects.ChangeLoop;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import dev.highlander.pki.SigningRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs approved CSRs for the {@link BuiltInSigner built-in signers} with the cluster CA, and deletes old CSRs.
 * Kubernetes does this in the controller manager; here the API server has the CA key.
 *
 * <p>Several API servers may run it at once, because an existing certificate is never replaced.
 */
public final class RequestSigner {
    private static final Logger LOG = LoggerFactory.getLogger(RequestSigner.class);
    private static final User SELF = new User("system:apiserver", "", List.of(User.MASTERS, User.AUTHENTICATED),
            Map.of());
    private static final Duration LONGEST = Duration.ofDays(365);
    /** The interval between scans for old CSRs. */
    private static final Duration CLEANING = Duration.ofHours(1);
    /** How long decided and pending CSRs are kept, as in Kubernetes. */
    private static final Duration ANSWERED = Duration.ofHours(1);
    private static final Duration PENDING = Duration.ofHours(24);

    private final Store store;
    private final Registry registry;
    private final ObjectVerbs verbs;
    private final CertificateAuthority authority;
    private final InstantSource clock;

    private RequestSigner(Store store, Registry registry, ObjectVerbs verbs, CertificateAuthority authority,
            InstantSource clock) {
        this.store = store;
        this.registry = registry;
        this.verbs = verbs;
        this.authority = authority;
        this.clock = clock;
    }

    /** Runs the signer until the result is closed. */
    public static AutoCloseable follow(Store store, Registry registry, ObjectVerbs verbs,
            CertificateAuthority authority, InstantSource clock) {
        RequestSigner signer = new RequestSigner(store, registry, verbs, authority, clock);
        return ChangeLoop.start("request-signer", store, SigningRequests.PLURAL + "." + SigningRequests.GROUP,
                signer::reconcile);
    }

    private Duration reconcile() {
        for (Entry entry : store.view().range(Range.collection(SigningRequests.PLURAL + "." + SigningRequests.GROUP))) {
            ObjectNode request = Json.readObject(entry.bytes());
            if (isOld(request)) {
                String uid = request.path("metadata").path("uid").asText();
                write(request, "", write -> verbs.delete(write, new DeleteOptions(-1, null, uid, "", false)));
            } else if (isOpen(request) && request.at("/spec/signerName").asText().equals(NodeRenewalSigner.NAME)) {
                renew(request);
            } else if (isOpen(request) && isApproved(request)) {
                signerOf(request).ifPresent(signer -> answer(request, signer));
            }
        }
        return CLEANING;
    }

    private boolean isOld(ObjectNode request) {
        boolean answered = !request.path("status").path("conditions").isEmpty();
        Instant since = Instant.parse(request.path("metadata").path("creationTimestamp").asText());
        for (JsonNode condition : request.path("status").path("conditions")) {
            String told = condition.path("lastUpdateTime").asText("");
            if (!told.isEmpty() && Instant.parse(told).isAfter(since)) {
                since = Instant.parse(told);
            }
        }
        return since.plus(answered ? ANSWERED : PENDING).isBefore(clock.instant());
    }

    /** Whether the CSR has been neither signed nor rejected. */
    private static boolean isOpen(JsonNode request) {
        return request.at("/status/certificate").asText().isEmpty()
                && SigningStatus.condition(request, "Denied") == null
                && SigningStatus.condition(request, "Failed") == null;
    }

    private static boolean isApproved(JsonNode request) {
        JsonNode approval = SigningStatus.condition(request, "Approved");
        return approval != null && approval.path("status").asText().equals("True");
    }

    private void renew(ObjectNode request) {
        try {
            String certificate = Pem.encode(NodeRenewalSigner.sign(request, authority));
            modifyOpen(request, SigningRequests.APPROVAL, now -> {
                if (!isApproved(now)) {
                    addCondition(now, "Approved", "AutoApproved", "a node renews its own certificate");
                }
            });
            updateStatus(request, certificate, "");
        } catch (PkiException e) {
            updateStatus(request, "", String.valueOf(e.getMessage()));
        }
    }

    private static Optional<BuiltInSigner> signerOf(ObjectNode request) {
        String name = request.path("spec").path("signerName").asText();
        return Arrays.stream(BuiltInSigner.values()).filter(signer -> signer.id().equals(name)).findFirst();
    }

    private void answer(ObjectNode request, BuiltInSigner signer) {
        JsonNode spec = request.path("spec");
        List<String> usages = new ArrayList<>();
        spec.path("usages").forEach(usage -> usages.add(usage.asText()));
        Duration life = spec.has("expirationSeconds")
                ? Duration.ofSeconds(spec.path("expirationSeconds").asLong())
                : LONGEST;
        String certificate = "";
        String rejection;
        try {
            SigningRequest asked = SigningRequest.read(spec.path("request").asText());
            rejection = signer.rejection(asked, usages);
            if (rejection.isEmpty()) {
                certificate = Pem.encode(authority.answer(asked, signer.isForServers(),
                        life.compareTo(LONGEST) < 0 ? life : LONGEST));
            }
        } catch (PkiException e) {
            rejection = String.valueOf(e.getMessage());
        }
        updateStatus(request, certificate, rejection);
    }

    private void updateStatus(ObjectNode request, String certificate, String rejection) {
        modifyOpen(request, Subresource.STATUS, now -> {
            if (rejection.isEmpty()) {
                now.withObject("/status").put("certificate",
                        Base64.getEncoder().encodeToString(certificate.getBytes(StandardCharsets.US_ASCII)));
            } else {
                addCondition(now, "Failed", "SignerValidationFailure", rejection);
            }
        });
    }

    private void addCondition(ObjectNode request, String type, String reason, String message) {
        String time = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        request.withArray("/status/conditions").addObject().put("type", type).put("status", "True")
                .put("reason", reason)
                .put("message", message).put("lastUpdateTime", time).put("lastTransitionTime", time);
    }

    /** Changes a CSR, unless another server has answered it, or it has been replaced. */
    private void modifyOpen(ObjectNode request, String subresource, Consumer<ObjectNode> change) {
        write(request, subresource, write -> verbs.modify(write, now -> {
            if (isOpen(now) && now.at("/metadata/uid").equals(request.at("/metadata/uid"))) {
                change.accept(now);
            }
            return now;
        }));
    }

    private interface Write {
        void run(WriteRequest write);
    }

    private void write(ObjectNode request, String subresource, Write action) {
        Registry.Snapshot kinds = registry.snapshot();
        Kind kind = kinds.find(SigningRequests.GROUP, "v1", SigningRequests.PLURAL);
        if (kind == null) {
            throw new IllegalStateException("the registry has no " + SigningRequests.PLURAL);
        }
        String name = request.path("metadata").path("name").asText();
        try {
            action.run(new WriteRequest(kinds, kind, "", name, subresource, SELF,
                    WriteOptions.by("kube-controller-manager"), new ArrayList<>()));
        } catch (StatusException e) {
            // The CSR was just deleted. Recreating it triggers another run.
            LOG.debug("event=signing-request-not-answered name={} why={}", name, e.getMessage());
        }
    }
}
