package dev.highlander.reconcile.informer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeferredReadersTest {

    @ParameterizedTest
    @ValueSource(strings = {"""
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","ownerReferences":null,
             "managedFields":[{"fieldsV1":{"f:spec":{}}}]},"status":null,"unknown":{"b":1},
             "spec":{"volumes":[{"name":"v","emptyDir":{"sizeLimit":"1Gi"}},null],"containers":[{"name":"c",
              "livenessProbe":{"httpGet":{"port":"web"}},"readinessProbe":{"tcpSocket":{"port":80}}}]}}""", """
            {"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"ConfigMap","data":{"a":"b"}},
             {"apiVersion":"other.example/v1","kind":"Other","metadata":{"name":"o"},"spec":{"a":[1]}}]}""", """
            {"apiVersion":"apps/v1","kind":"ControllerRevision","revision":2,"data":{"spec":{"template":{}}}}""", """
            {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","spec":{"versions":[{"schema":{
             "openAPIV3Schema":{"additionalProperties":true,"default":null,"not":{"items":{"type":"string"}}}}}]}}"""})
    void decodesLikeTheDefaultSerialization(String json) {
        KubernetesResource usual = new KubernetesSerialization().unmarshal(json, KubernetesResource.class);

        // Compare the strings, which include every field and class, because the model's lists have identity equality.
        assertThat(DeferredReaders.serialization().unmarshal(json, KubernetesResource.class))
                .hasToString(usual.toString());
    }

    @Test
    void makesNoReaderOfAPartBeforeItComes() throws IOException {
        List<Class<?>> made = new ArrayList<>();
        SimpleModule noting = new SimpleModule().setDeserializerModifier(new BeanDeserializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public JsonDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription description,
                    JsonDeserializer<?> reader) {
                made.add(description.getBeanClass());
                return reader;
            }
        });
        ObjectMapper mapper = new ObjectMapper().registerModules(noting, new DeferredReaders());

        mapper.readValue("{\"spec\":{}}", Pod.class);
        assertThat(made).contains(PodSpec.class).doesNotContain(Volume.class);

        mapper.readValue("{\"spec\":{\"volumes\":[{}]}}", Pod.class);
        assertThat(made).contains(Volume.class);
    }
}
