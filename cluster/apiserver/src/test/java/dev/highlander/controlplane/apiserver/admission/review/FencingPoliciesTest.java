package dev.highlander.controlplane.apiserver.admission.review;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionChain;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.admission.EpochFence;
import dev.highlander.controlplane.apiserver.cluster.StoreReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.builtin.BuiltInKinds;
import dev.highlander.controlplane.apiserver.kinds.custom.LiveRegistry;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.schema.RawDocuments;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The unmodified policies of {@code deploy/fencing} reject the same writes as the built-in admission plugin, with the
 * same messages.
 */
class FencingPoliciesTest {
    private static final String EPOCH = "highlander.plexobject.io/epoch";
    private static final LiveRegistry REGISTRY = new LiveRegistry(BuiltInKinds.load(BuiltInKinds.schemas()::schema));

    private final World policies = new World(store -> new AdmissionPolicies(store, new GroupAuthorizer()));
    private final World builtIn = new World(_ -> new EpochFence());

    /** A store with a single admission plugin. */
    private static final class World {
        private final Store store = MemoryStore.open(StoreOptions.defaults());
        private final ObjectVerbs verbs;

        World(Function<Store, AdmissionStep> step) {
            verbs = new ObjectVerbs(store, new AdmissionChain(List.of(step.apply(store)), new StoreReader(store)),
                    InstantSource.system(), new Random(1), (_, _) -> {});
        }

        /** Returns the rejection message, or an empty string if the write succeeds. */
        String write(boolean creation, ObjectNode object, String manager) {
            Kind kind = Objects.requireNonNull(
                    REGISTRY.snapshot().findByKind(GroupVersion.parse(object.path("apiVersion").asText()),
                            object.path("kind").asText()));
            JsonNode metadata = object.path("metadata");
            WriteRequest request = new WriteRequest(REGISTRY.snapshot(), kind, metadata.path("namespace").asText(),
                    creation ? "" : metadata.path("name").asText(), "", new User("jane", "", List.of(), Map.of()),
                    WriteOptions.by(manager), new ArrayList<>());
            try {
                var _ = creation ? verbs.create(request, object) : verbs.update(request, object);
                return "";
            } catch (StatusException e) {
                return e.status().code() + " " + e.status().message();
            }
        }
    }

    @AfterEach
    void close() {
        policies.store.close();
        builtIn.store.close();
    }

    private void install() throws IOException {
        for (String file : List.of("epoch-policy.yaml", "fence-policy.yaml")) {
            String text = Files.readString(Path.of("..", "..", "deploy", "fencing", file));
            for (String document : text.split("\n---\n", -1)) {
                ObjectNode object = (ObjectNode) RawDocuments.yaml(document.getBytes(StandardCharsets.UTF_8));
                assertThat(policies.write(true, object, "kubectl")).isEmpty();
            }
        }
    }

    private void both(boolean creation, ObjectNode object, String manager, String expected) {
        String said = policies.write(creation, object.deepCopy(), manager);
        assertThat(said).isEqualTo(builtIn.write(creation, object.deepCopy(), manager));
        if (expected.isEmpty()) {
            assertThat(said).isEmpty();
        } else {
            assertThat(said).startsWith("403 configmaps \"").contains("denied request: ").endsWith(expected);
        }
    }

    private static ObjectNode map(String name, String epoch, String tenant) {
        ObjectNode map = Json.object().put("apiVersion", "v1").put("kind", "ConfigMap");
        ObjectNode metadata = map.putObject("metadata").put("name", name).put("namespace", "default");
        metadata.putObject("labels").put("managed-by", "k8-highlander").put("highlander.plexobject.io/tenant", tenant);
        if (!epoch.isEmpty()) {
            metadata.putObject("annotations").put(EPOCH, epoch);
        }
        return map;
    }

    private static ObjectNode fence(String tenant, String epoch) {
        ObjectNode fence = map("highlander-fence-" + tenant, epoch, tenant);
        fence.withObject("/metadata/labels").put("highlander.plexobject.io/fence", "true");
        fence.putObject("data").put("epoch", epoch);
        return fence;
    }

    @Test
    void policiesRejectStaleEpochLikeBuiltInAdmission() throws Exception {
        install();
        String fenced = " is stale: tenant 'a' is fenced at epoch 8 by ConfigMap highlander-fence-a";
        both(true, map("first", "5", "a"), "k8-highlander", "");
        both(true, fence("a", "8"), "k8-highlander", "");
        both(true, map("late", "7", "a"), "k8-highlander", "epoch 7" + fenced);
        both(false, map("first", "7", "a"), "k8-highlander", "epoch 7" + fenced);
        both(false, map("first", "5", "a"), "k8-highlander", "epoch 5" + fenced);
        both(false, map("first", "5", "a"), "kubectl-edit", "");
        both(false, map("first", "8", "a"), "k8-highlander", "");
        both(false, map("first", "6", "a"), "kubectl-edit", "epoch 6 is stale: the object carries epoch 8");
        both(false, map("first", "", "a"), "kubectl-edit",
                "the object carries epoch 8; a write must not take annotation " + EPOCH + " away");
        both(false, map("first", "x", "a"), "kubectl-edit",
                "annotation " + EPOCH + " is 'x'; expected a whole number of at most 18 digits");
        both(false, map("first", "8", "b"), "kubectl-edit",
                "the object carries epoch 8 of tenant 'a'; a write must not "
                        + "change label highlander.plexobject.io/tenant");
        ObjectNode bare = map("first", "8", "a");
        bare.withObject("/metadata").remove("labels");
        both(false, bare, "kubectl-edit", "a write must not take label managed-by=k8-highlander away");
        both(true, map("other", "1", "b"), "k8-highlander", "");
        both(false, fence("a", "7"), "k8-highlander", "epoch 7 is stale: the object carries epoch 8");
    }
}
