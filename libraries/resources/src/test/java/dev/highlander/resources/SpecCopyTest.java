package dev.highlander.resources;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Spec records keep their old constructors, so a copy that omits a new component still compiles. These tests fill every component by
 * reflection, and so also cover those that are added later.
 */
class SpecCopyTest {
    private int nextValue = 100;

    @Test
    void aCopyOfATemplateKeepsAllOtherComponents() throws Exception {
        PodTemplate template = filled(PodTemplate.class);
        assertThat(differences(template, template.with(false, Map.of("a", "b"))))
                .containsExactly("annotations", "suspend");
        assertThat(differences(template, template.asCopy("worker", 1))).containsExactly("env", "labels");
        assertThat(differences(template, template.withGuard(Optional.empty()))).containsExactly("guard");
        assertThat(differences(template, template.withoutFailover())).containsExactly("guard", "failover", "server");
    }

    @ParameterizedTest
    @EnumSource
    void aSpecWithAnotherTemplateKeepsAllOtherComponents(WorkloadKind kind) throws Exception {
        Record spec = filled(WorkloadSpec.type(kind));
        Record copy = (Record) ((WorkloadSpec) spec).with(filled(PodTemplate.class));
        assertThat(differences(spec, copy)).containsExactly("template");
    }

    @Test
    void theDefaultsOfAHostProgramKeepAllOtherComponents() throws Exception {
        ProcessSpec process = filled(ProcessSpec.class);
        assertThat(differences(process, process.with(process.template(), -1))).containsExactly("maxRestarts");
        RunLimits limits = filled(RunLimits.class);
        assertThat(differences(limits, limits.withBackoffLimit(0))).containsExactly("backoffLimit");
    }

    private static List<String> differences(Record one, Record other) throws ReflectiveOperationException {
        List<String> names = new ArrayList<>();
        for (RecordComponent component : one.getClass().getRecordComponents()) {
            if (!component.getAccessor().invoke(one).equals(component.getAccessor().invoke(other))) {
                names.add(component.getName());
            }
        }
        return names;
    }

    /** An instance in which no component is empty, and no two texts or numbers are the same. */
    private <R> R filled(Class<R> type) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : components) {
            values.add(example(component.getGenericType()));
        }
        return type.getConstructor(Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
                .newInstance(values.toArray());
    }

    private Object example(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            Object element = example(generic.getActualTypeArguments()[0]);
            if (generic.getRawType() == Optional.class) {
                return Optional.of(element);
            }
            return generic.getRawType() == List.class ? List.of(element) : Map.of(element, element);
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return filled(plain);
        }
        if (plain.isEnum()) {
            return List.of(plain.getEnumConstants()).getLast();
        }
        int value = nextValue++;
        return switch (plain.getSimpleName()) {
            case "String" -> "text" + value;
            case "int", "Integer" -> value;
            case "long", "Long" -> (long) value;
            case "boolean", "Boolean" -> true;
            case "Duration" -> Duration.ofSeconds(value);
            default -> plain.getConstructor().newInstance();
        };
    }
}
