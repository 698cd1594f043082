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
 * Makes the reader of a part of the model when such a part first comes. Jackson makes those of all that an object could hold before it reads the
 * first: for a pod more than a hundred, thirty kinds of volumes among them, of which a usual one needs fifteen. That was an eighth of a start.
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
                    if (LeanObjects.isModel(description.getBeanClass()) && isPlainPart(property)) {
                        builder.addOrReplaceProperty(property.withValueDeserializer(new Deferred(property)), true);
                    }
                }
                return builder;
            }
        });
    }

    /** What a client reads and writes objects with: as its own, but for this module. */
    public static KubernetesSerialization serialization() {
        return new KubernetesSerialization(new ObjectMapper().registerModule(new DeferredReaders()), true);
    }

    /** An object of the model or a list of them, of which no annotation says that it is read in another way. */
    private static boolean isPlainPart(SettableBeanProperty property) {
        JavaType type = property.getType();
        JavaType part = type.isCollectionLikeType() ? type.getContentType() : type;
        return LeanObjects.isModel(part.getRawClass()) && !property.hasValueDeserializer()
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

        /** Threads may race: they make equal ones. */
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
