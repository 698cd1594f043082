package dev.highlander.server.keys;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.View;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys that identify a cluster, in base64. Its store records them, so that no server or backup pairs it with other keys.
 * Certificates would not do: they are renewed.
 *
 * @param serviceAccounts verifies tokens
 */
public record ClusterKeys(String ca, String serviceAccounts) {
    public static final String REPLACE = "--replace-keys";
    /** No resource has this collection, so the API does not serve it. */
    public static final Key RECORD = new Key("highlander:cluster", "", "keys");
    private static final Key PUBLISHED = new Key("configmaps", "kube-system", "extension-apiserver-authentication");
    private static final Logger LOG = LoggerFactory.getLogger(ClusterKeys.class);

    public static ClusterKeys of(ClusterPki pki) throws PkiException {
        return new ClusterKeys(encode(pki.authority().certificate().getPublicKey()),
                encode(pki.serviceAccountKey().getPublic()));
    }

    /** Reads them from the files of a {@link KeyFolder}; a missing key is empty. */
    public static ClusterKeys of(Map<String, String> files) throws PkiException {
        return new ClusterKeys(keyIn(files, "ca.crt"), keyIn(files, "service-accounts.crt"));
    }

    /**
     * Records these keys in a store that has none.
     *
     * @param folder where they are, for messages
     * @throws UserError if it has others, and they are not to be replaced
     */
    public void bind(Store store, Path folder, boolean replace) throws InterruptedException {
        while (true) {
            View view = store.latest();
            Entry recorded = view.get(RECORD);
            Optional<String> mismatch = mismatch(view);
            if (recorded != null && mismatch.isEmpty()) {
                return;
            }
            if (mismatch.isPresent() && !replace) {
                throw new UserError("the store belongs to a cluster with another " + mismatch.get()
                        + " than the one in " + folder
                        + "; replace that directory by the cluster's pki, from another server or a backup. If the keys are lost,"
                        + " stop all servers and start one with " + REPLACE
                        + ", which invalidates all tokens and kubeconfigs");
            }
            if (record(store, recorded)) {
                if (mismatch.isPresent()) {
                    LOG.warn("the cluster's keys are replaced by those in {}; give every server these, and remove {}",
                            folder, REPLACE);
                } else if (differsFromPublishedCa(view)) {
                    LOG.warn(
                            "the store now records the keys in {}, but had published another CA; if that one is the cluster's,"
                                    + " start a server that has it with {}",
                            folder, REPLACE);
                }
                return;
            }
        }
    }

    /** Names the key that differs from the recorded one; empty also if none are recorded. */
    public Optional<String> mismatch(View view) {
        Entry entry = view.get(RECORD);
        if (entry == null) {
            return Optional.empty();
        }
        ObjectNode recorded = Json.readObject(entry.bytes());
        if (!ca.equals(recorded.path("ca").asText())) {
            return Optional.of("CA");
        }
        return serviceAccounts.equals(recorded.path("serviceAccounts").asText())
                ? Optional.empty()
                : Optional.of("service account key");
    }

    /** Only a hint: up to 0.5.0, each starting server published its own. */
    public boolean differsFromPublishedCa(View view) {
        Entry published = view.get(PUBLISHED);
        try {
            return published != null && !ca.equals(
                    keyOf(PUBLISHED.name(), Json.readObject(published.bytes()).at("/data/client-ca-file").asText()));
        } catch (PkiException _) {
            return true; // not even a certificate
        }
    }

    /** False if another server was first. */
    private boolean record(Store store, @Nullable Entry previous) throws InterruptedException {
        ObjectNode keys = Json.object();
        keys.putObject("metadata").put("name", RECORD.name());
        SplitObject split = SplitObject.encode(keys.put("ca", ca).put("serviceAccounts", serviceAccounts));
        Document document = new Document(split.head(), split.tail(), new Index("", Map.of(), List.of(), Map.of()));
        try {
            return store.commit(previous == null
                    ? Change.create(RECORD, document)
                    : Change.update(RECORD, previous.modified(), document)).get() instanceof Outcome.Committed;
        } catch (ExecutionException e) {
            throw new StoreException(
                    "cannot record the cluster's keys: " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    private static String keyIn(Map<String, String> files, String name) throws PkiException {
        String pem = files.get(name);
        return pem == null ? "" : keyOf(name, pem);
    }

    private static String keyOf(String source, String pem) throws PkiException {
        return encode(Pem.certificates(source, pem).getFirst().getPublicKey());
    }

    private static String encode(PublicKey key) {
        return Base64.getEncoder().encodeToString(key.getEncoded());
    }
}
