package io.borough;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a last parameter that a method of a service's interface has gained. Calls without it, such as those of older
 * code and of waiting timers and messages, pass null or an empty {@link java.util.Optional}.
 *
 * <pre>{@code
 * void hold(int count, @AddedParameter String coupon);
 * }</pre>
 *
 * <p>A last argument that is null or an empty optional is not sent, so older code takes such a call too. Older code
 * never drops another value: it refuses a request, and lets a message or a timer wait. The parameter is no primitive,
 * and all parameters behind it are marked too.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface AddedParameter {}
