/**
 * Updates {@code @ConfigurationProperties} beans with setters in place. This package is not a part of the API. Begin with
 * {@code LiveBean}.
 *
 * <p><b>This package gets no further rules.</b> It infers what an application's setters do from trial objects, snapshots and
 * bytecode, so a rule that helps one class tends to break another, and none can make an update atomic. If a bean does not
 * fit, its application should use {@code Live}.
 *
 * <p>One change runs Spring Boot's binder up to eight times:
 *
 * <ol>
 *   <li>A trial object with the bean's defaults is bound. If it fails validation, and shares altered properties with the
 *       bean, it is bound again without keeping them. Properties whose settings were deleted are then copied to the bean.
 *   <li>The bean is bound, except for its {@code KeptProperties}.
 *   <li>If a setter has overwritten a kept property, the bean is bound again.
 *   <li>If a setter has turned out to merge collections, the bean is bound again, and those are refilled in place.
 * </ol>
 *
 * <p>Each binding that the bean refuses is repeated with only its {@code ChangedProperties}.
 *
 * <p>The code assumes three things about the binder:
 *
 * <ul>
 *   <li>It calls no setter for a result of null.
 *   <li>It asks for the existing collection only after it has read all elements.
 *   <li>It asks each advisor for a new handler at every binding, in the calling thread.
 * </ul>
 */
@NullMarked
package io.pinfold.spring.internal.binding;

import org.jspecify.annotations.NullMarked;
