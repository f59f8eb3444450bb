package io.pinfold.spring;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Reports persistence contexts that are older than a lock. They return the entities that were read before the lock,
 * whatever the previous holder has written since. Thread-safe.
 */
final class StaleEntityCheck {
    static final String OPEN_IN_VIEW = "spring.jpa.open-in-view";
    static final String ADVICE =
            "Set " + OPEN_IN_VIEW + "=false. Set it to true only if no request reads an entity before it locks it.";

    private static final Logger LOG = LoggerFactory.getLogger(StaleEntityCheck.class);

    private final Set<Method> warned = ConcurrentHashMap.newKeySet();

    /** Checks an application that has methods with {@link WithLock}. */
    void checkApplication(ListableBeanFactory beans) {
        ClassLoader loader = StaleEntityCheck.class.getClassLoader();
        boolean hasOpenInView = Stream.of("Interceptor", "Filter")
                .map(kind -> "org.springframework.orm.jpa.support.OpenEntityManagerInView" + kind)
                .filter(name -> ClassUtils.isPresent(name, loader))
                .map(name -> ClassUtils.resolveClassName(name, loader))
                .anyMatch(type -> beans.getBeanNamesForType(type, true, false).length > 0);
        if (hasOpenInView && !beans.getBean(Environment.class).containsProperty(OPEN_IN_VIEW)) {
            throw new UnprotectedException(
                    "With Spring Boot's default for open-in-view, a method with @WithLock would get the entities that its"
                            + " request has read before the lock, and overwrite the changes of the previous holder.",
                    ADVICE);
        }
        if (hasOpenInView) {
            LOG.warn(
                    "lock-with-open-in-view reason=the application uses @WithLock and open-in-view. An entity that a request"
                            + " has read before the lock is not read again under it, so updates can be lost, and requests keep their"
                            + " database connections while they wait. Set spring.jpa.open-in-view=false");
        }
    }

    /** Checks a call that is about to acquire its lock. */
    void checkCall(Method method, Work work) {
        if (warned.contains(method) || !PersistenceContexts.mayHaveEntities()) {
            return;
        }
        boolean suspendsContext = Transactions.isOpen() && !Transactions.isJoinedBy(method, work.type());
        if (!suspendsContext && warned.add(method)) {
            LOG.warn(
                    "lock-in-persistence-context method={} reason=its caller's persistence context has entities that were"
                            + " read before the lock. They are not read again under it, so updates can be lost. Lock at the"
                            + " outermost method, or give this method REQUIRES_NEW, and give each entity a @Version. In a web"
                            + " request, also set spring.jpa.open-in-view=false. This is logged once for each method",
                    work.name());
        }
    }
}
