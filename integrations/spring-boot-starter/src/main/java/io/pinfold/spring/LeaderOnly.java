package io.pinfold.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets a method, or a bean, run on one instance of the application only: the leader.
 *
 * <p>On a <b>method</b> that returns nothing: a call does its work on the leader, and nothing elsewhere. When the leadership
 * ends during a call, its thread is interrupted, and the next leader begins once the method has returned, or half a session
 * timeout later. Its transactions then roll back instead of committing. While the instance does not know whether it leads, as at
 * its start, a call waits for the answer, at most for {@code pinfold.operation-timeout}.
 *
 * <p>At a shutdown, running calls get two seconds to finish before the leadership ends. They can still call other methods with
 * this annotation, but a method with {@code @Scheduled} starts no new run.
 *
 * <p>On a <b>class</b> that implements {@link org.springframework.context.Lifecycle}: the bean is started when this instance
 * becomes the leader, and stopped when the leadership ends. A {@link org.springframework.context.SmartLifecycle} has to
 * return false from {@code isAutoStartup}. If its start throws an exception, the leadership ends, and another instance has its
 * turn. An application with such a bean keeps running as a standby, even without a web server or scheduler.
 *
 * <p>All beans and methods of one election have the same leader, and if one of the beans cannot be started, the others are
 * stopped. Give independent work an election of its own. Calling {@code start()} of the application context fails, because it
 * would start the leader's beans on every instance.
 *
 * <p>The application does not start if the annotation would have no effect; {@link OncePer} has the rules for methods.
 *
 * <p>Where a mistake would be costly, pass the {@linkplain Leaders#leadership fencing token} of the leadership along.
 *
 * <p>If a call has waited in vain to learn whether the instance leads, calls are skipped until the servers answer, and
 * {@code leader-undecided} is logged.
 *
 * <p>A standby exits when its context is closed, or when it leads and its beans have stopped by themselves.
 */
@Documented
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {
    /** {@return the name of the election: whoever shares it shares the leader} */
    String value() default "leader";
}
