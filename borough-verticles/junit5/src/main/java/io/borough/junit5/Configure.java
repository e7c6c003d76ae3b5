package io.borough.junit5;

import io.borough.options.BoroughOptions;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a static method of a {@link BoroughTest} that changes the {@link BoroughOptions} which it takes. It is called
 * for each node at each start, and for the test's client. It may also take the {@link TestNode}; such a method is not
 * called for the client.
 *
 * <p>The kit sets the cluster's name, the role, the data folder, the transport and the addresses, and uses no
 * certificates. A change of these is refused. {@code httpPort} 0 opens a gateway: see {@link TestNode#httpPort}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Configure {}
