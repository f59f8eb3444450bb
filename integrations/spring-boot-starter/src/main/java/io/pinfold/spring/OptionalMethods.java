package io.pinfold.spring;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds methods of libraries that the starter is not compiled against. Stateless. */
final class OptionalMethods {
    private OptionalMethods() {}

    /** {@return the method without parameters; null if the application lacks its class} */
    static @Nullable Method find(String type, String method) {
        ClassLoader loader = OptionalMethods.class.getClassLoader();
        return ClassUtils.isPresent(type, loader)
                ? ReflectionUtils.findMethod(ClassUtils.resolveClassName(type, loader), method)
                : null;
    }
}
