package io.borough;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a method of a service's interface the name under which it is sent and stored, so that it can be renamed in Java
 * while timers and messages wait for it, and while older nodes call it.
 *
 * <pre>{@code
 * interface Stock {
 *   @MethodName("reserve") void hold(int count);
 * }
 * }</pre>
 *
 * <p>HTTP callers, interceptors and spans know only the stored name. An interface that declares the method again
 * inherits the name.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface MethodName {
  /** {@return the stored name, which is a Java identifier} */
  String value();
}
