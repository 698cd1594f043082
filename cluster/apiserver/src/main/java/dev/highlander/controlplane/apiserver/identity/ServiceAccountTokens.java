package dev.highlander.controlplane.apiserver.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.io.Hashes;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPoint;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies service account tokens, which are JWTs (RFC 7519) signed with ES256. A token becomes invalid when
 * it expires, or when its ServiceAccount or bound object is deleted.
 */
public final class ServiceAccountTokens {
    /** The issuer, which is also the default audience. */
    public static final String ISSUER = "https://kubernetes.default.svc";

    /** The JWS algorithm (RFC 7518). */
    public static final String SIGNED_BY = "ES256";

    private static final int COORDINATE_BYTES = 32;
    private static final String ALGORITHM = "SHA256withECDSAinP1363Format";
    private static final String CLAIMS = "kubernetes.io";
    private static final String PREFIX = "system:serviceaccount:";
    private static final int MOST_VERIFIED = 8192;
    /** Kubernetes' allowance for clock skew between servers. */
    private static final Duration LEEWAY = Duration.ofMinutes(1);

    private final KeyPair key;
    private final String keyId;
    private final InstantSource clock;
    private final ClusterReader cluster;
    /** Caches verified claims by the token's SHA-256. Verifying a signature costs more than most requests. */
    private final Map<String, JsonNode> verified = new ConcurrentHashMap<>();

    /**
     * Uses the given signing key.
     *
     * @param key an EC key on P-256
     * @param cluster used to look up ServiceAccounts and bound objects
     */
    public ServiceAccountTokens(KeyPair key, InstantSource clock, ClusterReader cluster) {
        this.key = key;
        this.keyId = digest(key.getPublic().getEncoded());
        this.clock = clock;
        this.cluster = cluster;
    }

    /**
     * A token's {@code boundObjectRef}.
     *
     * @param kind {@code Pod}, {@code Secret} or {@code Node}
     * @param name its name
     * @param uid its UID
     */
    public record Bound(String kind, String name, String uid) {}

    /**
     * An issued token.
     *
     * @param text the JWT, which is secret
     * @param expires its expiry time
     */
    public record Issued(String text, Instant expires) {
        @Override
        public String toString() {
            return "a token until " + expires;
        }
    }

    /** Issues a token for a ServiceAccount. */
    public Issued issue(String namespace, String account, String accountUid, List<String> audiences, Duration life,
            @Nullable Bound bound) {
        Instant now = clock.instant();
        Instant expires = now.plus(life);
        ObjectNode claims = Json.object();
        audiences.forEach(claims.putArray("aud")::add);
        claims.put("exp", expires.getEpochSecond());
        claims.put("iat", now.getEpochSecond());
        claims.put("iss", ISSUER);
        claims.put("jti", UUID.randomUUID().toString());
        ObjectNode own = claims.putObject(CLAIMS).put("namespace", namespace);
        if (bound != null) {
            own.putObject(bound.kind().toLowerCase(Locale.ROOT)).put("name", bound.name()).put("uid", bound.uid());
            if (bound.kind().equals("Pod")) {
                addNodeOf(cluster.get("pods", namespace, bound.name()), own);
            }
        }
        own.putObject("serviceaccount").put("name", account).put("uid", accountUid);
        claims.put("nbf", now.getEpochSecond());
        claims.put("sub", PREFIX + namespace + ":" + account);
        String content = encode(Json.bytes(Json.object().put("alg", SIGNED_BY).put("kid", keyId).put("typ", "JWT")))
                + "."
                + encode(Json.bytes(claims));
        return new Issued(content + "." + encode(sign(content)), expires);
    }

    /** Adds the pod's node as an informational claim, which does not affect validity. */
    private void addNodeOf(@Nullable ObjectNode pod, ObjectNode claims) {
        String name = pod == null ? "" : pod.path("spec").path("nodeName").asText();
        if (!name.isEmpty()) {
            ObjectNode claim = claims.putObject("node").put("name", name);
            ObjectNode node = cluster.get("nodes", "", name);
            if (node != null) {
                claim.put("uid", node.path("metadata").path("uid").asText());
            }
        }
    }

    /** Returns the public key as a JWKS (RFC 7517). */
    public ObjectNode publicKeys() {
        ECPoint point = ((ECPublicKey) key.getPublic()).getW();
        ObjectNode keys = Json.object();
        keys.putArray("keys")
                .addObject()
                .put("use", "sig")
                .put("kty", "EC")
                .put("kid", keyId)
                .put("crv", "P-256")
                .put("alg", SIGNED_BY)
                .put("x", encode(coordinate(point.getAffineX())))
                .put("y", encode(coordinate(point.getAffineY())));
        return keys;
    }

    private static byte[] coordinate(BigInteger value) {
        byte[] signed = value.toByteArray();
        byte[] fixed = new byte[COORDINATE_BYTES];
        int length = Math.min(signed.length, COORDINATE_BYTES);
        System.arraycopy(signed, signed.length - length, fixed, COORDINATE_BYTES - length, length);
        return fixed;
    }

    private static String digest(byte[] bytes) {
        return encode(Hashes.sha256(bytes));
    }

    /**
     * Returns the token's user, or null if the token is invalid.
     *
     * @param audiences the accepted audiences, of which the token must have one
     */
    public @Nullable User user(String token, List<String> audiences) {
        JsonNode claims = claims(token);
        if (claims == null || !claims.path("iss").asText().equals(ISSUER)) {
            return null;
        }
        long now = clock.instant().getEpochSecond();
        boolean meant = false;
        for (JsonNode audience : claims.path("aud")) {
            meant |= audiences.contains(audience.asText());
        }
        if (!meant || now >= claims.path("exp").asLong() || now + LEEWAY.toSeconds() < claims.path("nbf").asLong()) {
            return null;
        }
        JsonNode own = claims.path(CLAIMS);
        String namespace = own.path("namespace").asText();
        JsonNode account = own.path("serviceaccount");
        if (!isThere("serviceaccounts", namespace, account)
                || (own.has("pod") && !isThere("pods", namespace, own.path("pod")))
                || (own.has("node") && !own.has("pod") && !isThere("nodes", "", own.path("node")))
                || (own.has("secret") && !isThere("secrets", namespace, own.path("secret")))) {
            return null;
        }
        return new User(PREFIX + namespace + ":" + account.path("name").asText(), account.path("uid").asText(),
                List.of("system:serviceaccounts", "system:serviceaccounts:" + namespace, User.AUTHENTICATED),
                extra(claims, own));
    }

    private static Map<String, List<String>> extra(JsonNode claims, JsonNode own) {
        Map<String, List<String>> extra = new TreeMap<>();
        extra.put(User.CREDENTIAL_ID, List.of("JTI=" + claims.path("jti").asText()));
        for (String object : List.of("pod", "node")) {
            for (String field : List.of("name", "uid")) {
                if (own.path(object).has(field)) {
                    extra.put("authentication.kubernetes.io/" + object + "-" + field,
                            List.of(own.path(object).path(field).asText()));
                }
            }
        }
        return extra;
    }

    /** Whether the referenced object still exists with the same UID. A finalizer does not keep a token valid. */
    private boolean isThere(String collection, String namespace, JsonNode reference) {
        ObjectNode found = cluster.get(collection, namespace, reference.path("name").asText());
        if (found == null || !found.path("metadata").path("uid").equals(reference.path("uid"))) {
            return false;
        }
        String deleted = found.path("metadata").path("deletionTimestamp").asText("");
        return deleted.isEmpty() || !Instant.parse(deleted).plus(LEEWAY).isBefore(clock.instant());
    }

    private @Nullable JsonNode claims(String token) {
        if (verified.size() > MOST_VERIFIED) {
            verified.clear();
        }
        return verified.computeIfAbsent(digest(token.getBytes(StandardCharsets.UTF_8)), _ -> verify(token));
    }

    private @Nullable JsonNode verify(String token) {
        List<String> parts = new ArrayList<>(List.of(token.split("\\.", -1)));
        if (parts.size() != 3) {
            return null;
        }
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initVerify(key.getPublic());
            signature.update((parts.get(0) + "." + parts.get(1)).getBytes(StandardCharsets.US_ASCII));
            if (!signature.verify(Base64.getUrlDecoder().decode(parts.get(2)))) {
                return null;
            }
            return Json.mapper().readTree(Base64.getUrlDecoder().decode(parts.get(1)));
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            // A malformed token gets the same 401 as any other invalid one.
            return null;
        }
    }

    private byte[] sign(String content) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initSign(key.getPrivate());
            signature.update(content.getBytes(StandardCharsets.US_ASCII));
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the signing key for service accounts cannot sign", e);
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
