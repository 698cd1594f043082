package dev.highlander.controlplane.controllers.revision;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TemplateTest {
    private static PodTemplateSpec template(String image) {
        return new PodTemplateSpecBuilder().withNewMetadata().addToLabels("b", "2").addToLabels("a", "1").endMetadata()
                .withNewSpec().withTerminationGracePeriodSeconds(30L)
                .addNewContainer().withName("main").withImage(image).withNewResources()
                .addToRequests("cpu", new Quantity("500m")).endResources().endContainer().endSpec().build();
    }

    private static ControllerRevision revision(String image, long number) {
        return new ControllerRevisionBuilder().withNewMetadata().withName("r" + number + image).endMetadata()
                .withData(Template.of(template(image)).data()).withRevision(number).build();
    }

    @Test
    void templateAndHashSurviveSerialization() {
        Template template = Template.of(template("i:1"));
        ControllerRevision stored = Serialization.unmarshal(Serialization.asJson(revision("i:1", 1)),
                ControllerRevision.class);
        assertThat(Template.held(stored.getData())).isEqualTo(template);
        assertThat(Template.held(stored.getData()).hash(0)).isEqualTo(template.hash(0));
        assertThat(template.pods()).isEqualTo(template("i:1"));
        assertThat(template.data().at("/spec/template/$patch").asText()).isEqualTo("replace");
    }

    @Test
    void theStoredPatchHasTheBytesThatKubernetesCompares() {
        Template template = Template.of(template("i:1"));
        assertThat(template.stored()).hasToString("""
                {"spec":{"template":{"$patch":"replace","metadata":{\
                "labels":{"a":"1","b":"2"}},"spec":{"containers":[{"image":"i:1","name":"main",\
                "resources":{"requests":{"cpu":"500m"}}}],"terminationGracePeriodSeconds":30}}}}""");
        assertThat(Template.held(template.stored())).isEqualTo(template);
    }

    @Test
    void aRevisionWithANullCreationTimestampHoldsTheSameTemplate() {
        Template template = Template.of(template("i:1"));
        JsonNode earlier = template.stored();
        earlier.withObject("/spec/template/metadata").putNull("creationTimestamp");
        assertThat(Template.held(earlier)).isEqualTo(template);
    }

    @Test
    void theHashFollowsTheContentAndTheCollisions() {
        Template template = Template.of(template("i:1"));
        assertThat(template.hash(0)).matches("[bcdfghjklmnpqrstvwxz2456789]{10}").isNotEqualTo(template.hash(1))
                .isNotEqualTo(Template.of(template("i:2")).hash(0));
    }

    @Test
    void aTemplateThatComesBackGetsItsOldRevisionWithANewNumber() {
        ControllerRevision first = revision("i:1", 1);
        List<ControllerRevision> known = List.of(first, revision("i:2", 2));
        assertThat(History.next(known, Template.of(template("i:1"))))
                .isEqualTo(new History.Next(Optional.of(first), 3));
        assertThat(History.next(known, Template.of(template("i:3")))).isEqualTo(new History.Next(Optional.empty(), 3));
        assertThat(History.next(List.of(first), Template.of(template("i:1"))))
                .isEqualTo(new History.Next(Optional.of(first), 1));
    }
}
