package io.pinfold.spring;

import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.ClassUtil;

/**
 * Makes Jackson 3 give a missing primitive field its default, as Jackson 2 does. Turning off {@code
 * FAIL_ON_NULL_FOR_PRIMITIVES} would also accept an explicit {@code null}. Is loaded only if the library is present.
 */
@SuppressWarnings("serial")
final class PrimitiveDefaults extends ValueDeserializerModifier {
    private PrimitiveDefaults() {}

    /** {@return a copy of the mapper with this change} */
    static JsonMapper addTo(JsonMapper mapper) {
        SimpleModule module = new SimpleModule(PrimitiveDefaults.class.getName());
        return mapper.rebuild()
                .addModule(module.setDeserializerModifier(new PrimitiveDefaults()))
                .build();
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
        return bean.getBeanClass().isPrimitive() && ClassUtil.isJacksonStdImpl(deserializer)
                ? new WithDefault(deserializer)
                : deserializer;
    }

    private static final class WithDefault extends DelegatingDeserializer {
        WithDefault(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new WithDefault(delegate);
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return getEmptyValue(context);
        }
    }
}
