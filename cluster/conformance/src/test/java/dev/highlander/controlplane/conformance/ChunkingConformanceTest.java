package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.highlander.testkit.HighlanderTest;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.PodTemplate;
import io.fabric8.kubernetes.api.model.PodTemplateBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' conformance tests for paginated lists. */
@Tag("conformance")
@DisplayName("Servers with support for API chunking")
@HighlanderTest
@Tag("integration")
class ChunkingConformanceTest {
    private static final int COUNT = 200;
    private static final long PAGE = 17;

    private final TestCluster cluster;
    private final KubernetesClient client;

    ChunkingConformanceTest(TestCluster cluster) {
        this.cluster = cluster;
        client = cluster.client();
        for (int i = 0; i < COUNT; i++) {
            client.resource(
                    new PodTemplateBuilder().withNewMetadata().withName(String.format(Locale.ROOT, "template-%04d", i))
                            .withNamespace("default").endMetadata().withNewTemplate().withNewSpec().addNewContainer()
                            .withName("main").withImage("i:1").endContainer().endSpec().endTemplate().build())
                    .createOr(_ -> null);
        }
    }

    private PodTemplateList page(@Nullable String more) {
        return client.v1().podTemplates().inNamespace("default")
                .list(new ListOptionsBuilder().withLimit(PAGE).withContinue(more).build());
    }

    private static void take(PodTemplateList page, List<String> names) {
        page.getItems().stream().map(PodTemplate::getMetadata).forEach(found -> names.add(found.getName()));
    }

    private static boolean goesOn(PodTemplateList page) {
        return page.getMetadata().getContinue() != null && !page.getMetadata().getContinue().isEmpty();
    }

    @Test
    @DisplayName("should return chunks of results for list calls")
    void comesInPages() {
        List<String> names = new ArrayList<>();
        PodTemplateList page = page(null);
        String version = page.getMetadata().getResourceVersion();
        take(page, names);
        while (goesOn(page)) {
            assertThat(page.getMetadata().getRemainingItemCount()).isEqualTo(COUNT - names.size());
            page = page(page.getMetadata().getContinue());
            assertThat(page.getMetadata().getResourceVersion()).isEqualTo(version);
            take(page, names);
        }
        assertThat(names).hasSize(COUNT).isSorted().doesNotHaveDuplicates();
    }

    @Test
    @DisplayName("should support continue listing from the last key if the original version has been compacted away, though the list is inconsistent")
    void goesOnAfterACompaction() {
        List<String> names = new ArrayList<>();
        PodTemplateList first = page(null);
        take(first, names);
        client.v1().podTemplates().inNamespace("default").withName("template-0100").edit(template -> template);
        client.namespaces().withName("default").edit(namespace -> {
            namespace.getMetadata().getAnnotations().put("touched", "yes");
            return namespace;
        });
        cluster.compact();
        KubernetesClientException gone = Objects.requireNonNull(catchThrowableOfType(KubernetesClientException.class,
                () -> page(first.getMetadata().getContinue())));
        assertThat(gone.getCode()).isEqualTo(410);
        assertThat(gone.getStatus().getReason()).isEqualTo("Expired");
        PodTemplateList page = page(gone.getStatus().getMetadata().getContinue());
        assertThat(page.getMetadata().getResourceVersion()).isNotEqualTo(first.getMetadata().getResourceVersion());
        take(page, names);
        while (goesOn(page)) {
            page = page(page.getMetadata().getContinue());
            take(page, names);
        }
        assertThat(names).hasSize(COUNT).isSorted().doesNotHaveDuplicates();
    }
}
