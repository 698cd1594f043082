package dev.highlander.release;

import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds values in which every optional part is present and every list has an item, so that serializing them shows all fields of any version. */
final class Samples {
    static final String TEXT = "sample";

    private static final Map<Class<?>, Object> SCALARS = Map.of(String.class, TEXT, Object.class, TEXT, int.class, 1,
            Integer.class, 1, long.class, 1L, Long.class, 1L, double.class, 1.0, boolean.class, true, Instant.class,
            Instant.EPOCH, Duration.class, Duration.ofSeconds(1));

    private Samples() {}

    /** An interface becomes an object whose methods return samples. */
    static <T> T of(Class<T> type) {
        return type.cast(sample(type));
    }

    private static Object sample(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            Object item = sample(arguments[0]);
            Type raw = generic.getRawType();
            if (raw == Map.class) {
                return Map.of(item, sample(arguments[1]));
            }
            return require(type, Map.<Type, Object>of(List.class, List.of(item), Set.class, Set.of(item),
                    Optional.class, Optional.of(item), CompletionStage.class, CompletableFuture.completedFuture(item))
                    .get(raw));
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isEnum()) {
            return plain.getEnumConstants()[0];
        }
        if (plain.isRecord()) {
            return record(plain);
        }
        if (plain.isInterface()) {
            return Proxy.newProxyInstance(plain.getClassLoader(), new Class<?>[]{plain},
                    (_, method, _) -> sample(method.getGenericReturnType()));
        }
        if (plain == InputStream.class) {
            return InputStream.nullInputStream();
        }
        return plain == Boolean.class ? true : require(type, SCALARS.get(plain));
    }

    private static Object record(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        try {
            return type.getConstructor(Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(Stream.of(components).map(component -> sample(component.getGenericType())).toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot build a sample of " + type, e);
        }
    }

    private static Object require(Type type, @Nullable Object sample) {
        if (sample == null) {
            throw new IllegalArgumentException("there is no sample of " + type + "; add one to Samples");
        }
        return sample;
    }
}
