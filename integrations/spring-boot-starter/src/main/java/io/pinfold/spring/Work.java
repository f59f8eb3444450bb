package io.pinfold.spring;

import java.lang.reflect.Proxy;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The call of a user's method. Immutable. */
record Work(MethodInvocation invocation) {
    /** {@return the class of the bean, as its author wrote it; for a JDK proxy such as a repository, its interface} */
    Class<?> type() {
        Object bean = invocation.getThis();
        Class<?> declaring = invocation.getMethod().getDeclaringClass();
        if (bean != null && Proxy.isProxyClass(bean.getClass())) {
            return Arrays.stream(bean.getClass().getInterfaces())
                    .filter(declaring::isAssignableFrom)
                    .findFirst()
                    .orElse(declaring);
        }
        return bean == null ? declaring : ClassUtils.getUserClass(bean);
    }

    /** {@return the full name of the bean's class, and the method} */
    String name() {
        return type().getName().replace('$', '.') + '.' + invocation.getMethod().getName();
    }

    /** Calls the method in this thread, and throws what it throws. */
    @Nullable
    Object call() throws Exception {
        try {
            return invocation.proceed();
        } catch (Exception | Error failure) {
            throw failure;
        } catch (Throwable failure) {
            throw new UndeclaredThrowableException(failure);
        }
    }
}
