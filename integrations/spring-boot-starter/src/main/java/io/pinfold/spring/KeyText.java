package io.pinfold.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Examines the text of a lock's or a job's key. A text that shows an object's identity, such as {@code shop.Order@1b6d3586}, differs between
 * requests and instances, so its lock would protect nothing. Stateless.
 */
final class KeyText {
    /** What {@link Object#toString} prints for a class, whose name is the group. */
    private static final Pattern OBJECT =
            Pattern.compile("(?<![\\p{L}\\p{N}_.$])([\\p{L}\\p{N}_.$]{1,300}+)@[0-9a-f]{1,8}+(?!\\w)");
    /** What it prints for an array. */
    private static final Pattern ARRAY = Pattern.compile("\\[(?:[ZBCSIJFD]|L[\\w.$]++;)@[0-9a-f]{5,8}+(?!\\w)");
    /** A key can come from a request, which must not cause any number of searches in the class path. */
    private static final int MAX_LOOKUPS = 500;

    private KeyText() {}

    /** {@return the values whose texts make up the text of a record, an {@code Optional} or a list; otherwise, the value itself} */
    static Stream<Object> valuesIn(@Nullable Object value) {
        return switch (value) {
            case null -> Stream.empty();
            case List<?> list -> list.stream().flatMap(KeyText::valuesIn);
            case Optional<?> optional -> valuesIn(optional.orElse(null));
            case Record record
            when hasGeneratedText(record) ->
                Arrays.stream(record.getClass().getRecordComponents())
                        .map(RecordComponent::getAccessor)
                        .flatMap(accessor -> accessor.trySetAccessible()
                                ? valuesIn(ReflectionUtils.invokeMethod(accessor, record))
                                : Stream.of(record));
            default -> Stream.of(value);
        };
    }

    private static boolean hasGeneratedText(Record record) {
        return Modifier.isFinal(toStringOf(record).getModifiers()); // the compiler's method is final
    }

    /** {@return whether a value inherits {@link Object#toString}} */
    static boolean isInherited(Object value) {
        return toStringOf(value).getDeclaringClass() == Object.class;
    }

    private static Method toStringOf(Object value) {
        return Objects.requireNonNull(ReflectionUtils.findMethod(value.getClass(), "toString"));
    }

    /**
     * {@return whether the text of a value shows its own identity, or that of another object} A string is the application's own text, and
     * may contain anything.
     *
     * @param loader finds the application's classes
     */
    static boolean showsIdentity(Object value, @Nullable ClassLoader loader) {
        return !(value instanceof String) && showsIdentity(String.valueOf(value), Stream.of(value), loader);
    }

    /**
     * {@return whether a text shows the identity hash of one of its sources, or the inherited text of any object with such a hash}
     *
     * @param loader finds the application's classes
     */
    static boolean showsIdentity(String text, Stream<Object> sources, @Nullable ClassLoader loader) {
        if (text.indexOf('@') < 0) {
            return false;
        }
        return sources.anyMatch(source -> text.contains('@' + ObjectUtils.getIdentityHexString(source)))
                || ARRAY.matcher(text).find()
                || OBJECT.matcher(text)
                        .results()
                        .flatMap(found -> classNamesIn(found.group(1)))
                        .limit(MAX_LOOKUPS)
                        .anyMatch(name -> hasIdentityHash(name, loader));
    }

    /** The name may follow a prefix without a separator, as in {@code order_shop.Order}. */
    private static Stream<String> classNamesIn(String word) {
        return IntStream.range(0, Math.max(1, word.lastIndexOf('.')))
                .filter(start -> word.charAt(start) != '.')
                .mapToObj(word::substring)
                .filter(name -> !name.contains(".."));
    }

    /** A class loader remembers every name that it is asked to load, so it is asked only if the class file exists. */
    private static boolean hasIdentityHash(String name, @Nullable ClassLoader loader) {
        ClassLoader classes = Objects.requireNonNullElseGet(loader, ClassLoader::getSystemClassLoader);
        if (classes.getResource(ClassUtils.convertClassNameToResourcePath(name) + ClassUtils.CLASS_FILE_SUFFIX)
                == null) {
            return false;
        }
        try {
            return Class.forName(name, false, classes).getMethod("hashCode").getDeclaringClass() == Object.class;
        } catch (ReflectiveOperationException | LinkageError _) {
            return false; // an interface, or a class that cannot be loaded, has no instances
        }
    }
}
