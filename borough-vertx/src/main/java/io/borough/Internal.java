package io.borough;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a service's interface that only messages, their refusals, timers and the results of tasks call. A
 * request is refused with {@code UNKNOWN_METHOD} as if the method did not exist, also that of a turn, and no
 * description of the service has the method.
 *
 * <p>The callback of a task or of a question must have the annotation. So must that of a message's refusal, unless it
 * is the method that the message calls.
 *
 * <p>The annotation holds for all methods of that {@link MethodName stored name}: an interface that declares one of
 * them again or overloads it cannot make it public. Such a method cannot be {@link Shared}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Internal {}
