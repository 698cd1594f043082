package dev.highlander.controlplane.apiserver.kinds.builtin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.schema.FieldProblem;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Validator;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A StatefulSet's claim templates become pod volumes.
 */
class ClaimTemplatesTest {
    private static final String CLAIM = "{'metadata':{'name':'data'},'spec':{'accessModes':['ReadWriteOnce'],"
            + "'resources':{'requests':{'storage':'1Gi'}}}}";

    @Test
    void aMountMayNameAClaim() {
        assertThat(errors(CLAIM, "", mount("data", "/data"))).isEmpty();
        assertThat(errors(CLAIM, "{'name':'scratch','emptyDir':{}}",
                mount("data", "/data") + "," + mount("scratch", "/tmp"))).isEmpty();
    }

    @Test
    void aMountOfAnInitContainerMayNameAClaim() {
        ObjectNode set = set(CLAIM, "", mount("data", "/data"));
        set.withArray("/spec/template/spec/initContainers").addObject().put("name", "first").put("image", "i")
                .put("imagePullPolicy", "Always").put("terminationMessagePolicy", "File")
                .withArray("volumeMounts").addObject().put("name", "data").put("mountPath", "/data");
        assertThat(errors(set)).isEmpty();
    }

    @Test
    void aClaimTakesThePlaceOfAVolumeOfItsName() {
        assertThat(errors(CLAIM, "{'name':'data','emptyDir':{}}", mount("data", "/data"))).isEmpty();
    }

    @Test
    void aMountOfNeitherIsRejected() {
        assertThat(errors(CLAIM, "", mount("dta", "/data")))
                .containsExactly("spec.template.spec.containers[0].volumeMounts[0].name: Not found");
        assertThat(errors("", "", mount("data", "/data")))
                .containsExactly("spec.template.spec.containers[0].volumeMounts[0].name: Not found");
    }

    @Test
    void aClaimIsCheckedBeforeItsPodsAreMade() {
        assertThat(errors("{'metadata':{'name':'data'},'spec':{'resources':{'requests':{'storage':'0'}}}}", "",
                mount("data", "/data"))).containsExactlyInAnyOrder(
                        "spec.volumeClaimTemplates[0].spec.accessModes: Required value",
                        "spec.volumeClaimTemplates[0].spec.resources[storage]: Invalid value");
    }

    @Test
    void aClaimNeedsANameThatAVolumeMayHave() {
        assertThat(errors(CLAIM.replace("'name':'data'", ""), "", ""))
                .containsExactly("spec.volumeClaimTemplates[0].metadata.name: Required value");
        assertThat(errors(CLAIM.replace("'data'", "'Da.ta'"), "", ""))
                .containsExactly("spec.volumeClaimTemplates[0].metadata.name: Invalid value");
    }

    private static List<String> errors(String claim, String volume, String mounts) {
        return errors(set(claim, volume, mounts));
    }

    private static List<String> errors(ObjectNode set) {
        Kind kind = WritePath.kind("apps/v1", "statefulsets");
        Problems problems = new Problems();
        kind.strategy().validate(set, problems);
        Validator.validate(kind.schema(), set, problems);
        return problems.all().stream().map(FieldProblem::line)
                .map(error -> String.join(":", List.of(error.split(":", -1)).subList(0, 2)))
                .toList();
    }

    private static ObjectNode set(String claim, String volume, String mounts) {
        String body = "{'metadata':{'name':'s'},'spec':{'serviceName':'s','selector':{'matchLabels':{'a':'b'}},"
                + "'template':{'metadata':{'labels':{'a':'b'}},'spec':{'volumes':[" + volume + "],"
                + "'containers':[{'name':'main','image':'i','volumeMounts':[" + mounts + "]}]}},"
                + "'volumeClaimTemplates':[" + claim + "]}}";
        return WritePath.prepared(WritePath.kind("apps/v1", "statefulsets"), "golden", body.replace('\'', '"'));
    }

    private static String mount(String volume, String path) {
        return "{'name':'" + volume + "','mountPath':'" + path + "'}";
    }
}
