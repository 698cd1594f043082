package dev.highlander.reconcile.informer;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson module that creates the deserializers of nested model types lazily. By default Jackson creates them all up
 * front: over a hundred for a Pod, including thirty volume types, of which a typical pod needs fifteen. That costs an
 * eighth of the startup time.
 */
public final class DeferredReaders extends SimpleModule {

    private static final long serialVersionUID = 1;

    DeferredReaders() {
        super("deferred-readers");
        setDeserializerModifier(new BeanDeserializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public BeanDeserializerBuilder updateBuilder(DeserializationConfig config, BeanDescription description,
                    BeanDeserializerBuilder builder) {
                List<SettableBeanProperty> properties = new ArrayList<>();
                builder.getProperties().forEachRemaining(properties::add);
                for (SettableBeanProperty property : properties) {
                    if (CompactObjectsModule.isModel(description.getBeanClass()) && isPlainPart(property)) {
                        builder.addOrReplaceProperty(property.withValueDeserializer(new Deferred(property)), true);
                    }
                }
                return builder;
            }
        });
    }

    /** Returns fabric8's default serialization with this module added. */
    public static KubernetesSerialization serialization() {
        return new KubernetesSerialization(new ObjectMapper().registerModule(new DeferredReaders()), true);
    }

    /** Whether the property is a model object, or a list of them, without custom deserialization. */
    private static boolean isPlainPart(SettableBeanProperty property) {
        JavaType type = property.getType();
        JavaType part = type.isCollectionLikeType() ? type.getContentType() : type;
        return CompactObjectsModule.isModel(part.getRawClass()) && !property.hasValueDeserializer()
                && !property.hasValueTypeDeserializer() && property.getAnnotation(JsonUnwrapped.class) == null;
    }

    private static final class Deferred extends JsonDeserializer<Object> {

        private final BeanProperty property;
        private volatile @Nullable JsonDeserializer<Object> made;

        Deferred(BeanProperty property) {
            this.property = property;
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return reader(context).deserialize(parser, context);
        }

        @Override
        public @Nullable Object getNullValue(DeserializationContext context) throws JsonMappingException {
            return reader(context).getNullValue(context);
        }

        /** Races are harmless: the threads create equivalent deserializers. */
        private JsonDeserializer<Object> reader(DeserializationContext context) throws JsonMappingException {
            JsonDeserializer<Object> reader = made;
            if (reader == null) {
                reader = context.findContextualValueDeserializer(property.getType(), property);
                made = reader;
            }
            return reader;
        }
    }
}
