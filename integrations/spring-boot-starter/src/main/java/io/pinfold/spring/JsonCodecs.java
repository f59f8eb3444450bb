package io.pinfold.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.pinfold.framework.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/**
 * A bean that creates codecs for JSON with the application's own mapper, and so with its modules and its {@code
 * spring.jackson} properties. It uses the {@code JsonMapper} bean of Jackson 3 if there is one, as in Spring Boot 4, and
 * otherwise the {@code ObjectMapper} bean of Jackson 2. A missing primitive field gets its default with both. Thread-safe.
 */
public final class JsonCodecs {
    private final BeanFactory beans;
    private final SingletonSupplier<Jackson3> jackson3;

    JsonCodecs(BeanFactory beans) {
        this.beans = beans;
        this.jackson3 = SingletonSupplier.of(() -> new Jackson3(beans));
    }

    /**
     * {@return a codec for a class}
     *
     * @param type the class of the values
     * @param <T> the type of the values
     * @throws IllegalStateException if the application has no mapper
     */
    public <T> Codec<T> of(Class<T> type) {
        return create(type);
    }

    /**
     * {@return a codec for a generic type, such as {@code List<Order>}}
     *
     * @param type the type of the values
     * @param <T> the type of the values
     * @throws IllegalStateException if the application has no mapper
     */
    public <T> Codec<T> of(ParameterizedTypeReference<T> type) {
        return create(type.getType());
    }

    private <T> Codec<T> create(Type type) {
        Optional<Codec<T>> codec = Optional.empty();
        if (isPresent("tools.jackson.databind.json.JsonMapper")) {
            codec = jackson3.obtain().codec(type);
        }
        if (codec.isEmpty() && isPresent("com.fasterxml.jackson.databind.ObjectMapper")) {
            codec = Jackson2.codec(beans, type);
        }
        return codec.orElseThrow(() -> new IllegalStateException("Cannot create a JSON codec for " + type.getTypeName()
                + ", because the application has no Jackson mapper bean. Add the dependency spring-boot-starter-json, or"
                + " spring-boot-starter-jackson on Spring Boot 4"));
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, JsonCodecs.class.getClassLoader());
    }

    /** Is loaded only if the library is present. */
    private static final class Jackson3 {
        private final BeanFactory beans;
        /** The mapper that reads, for each mapper of the application. A copy starts with empty caches, so codecs share it. */
        private final Map<JsonMapper, JsonMapper> readers = new ConcurrentHashMap<>();

        Jackson3(BeanFactory beans) {
            this.beans = beans;
        }

        <T> Optional<Codec<T>> codec(Type type) {
            return Optional.ofNullable(beans.getBeanProvider(JsonMapper.class).getIfAvailable())
                    .map(mapper -> {
                        JsonMapper reader = readers.computeIfAbsent(mapper, PrimitiveDefaults::addTo);
                        return Codec.of(
                                value -> write(mapper, type, value),
                                bytes -> reader.readValue(bytes, reader.constructType(type)));
                    });
        }

        private static byte[] write(JsonMapper mapper, Type type, Object value) {
            return type instanceof Class<?>
                    ? mapper.writeValueAsBytes(value)
                    : mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
        }
    }

    /** Is loaded only if the library is present. */
    private record Jackson2<T>(ObjectMapper mapper, Type type) implements Codec<T> {
        static <T> Optional<Codec<T>> codec(BeanFactory beans, Type type) {
            return Optional.ofNullable(beans.getBeanProvider(ObjectMapper.class).getIfAvailable())
                    .map(mapper -> new Jackson2<>(mapper, type));
        }

        /** A generic type has to be named, because the type IDs of its elements would be missing otherwise. */
        @Override
        public byte[] encode(T value) {
            try {
                return type instanceof Class<?>
                        ? mapper.writeValueAsBytes(value)
                        : mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public T decode(byte[] bytes) {
            try {
                return mapper.readValue(bytes, mapper.constructType(type));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
