package io.borough.junit5;

import io.borough.Borough;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a static method of a {@link BoroughTest} that deploys the application on a node. It is called for each node at
 * each start, before the node enters the ring.
 *
 * <p>The method may take the node's {@link Borough}, its {@link Vertx} and its {@link TestNode}, in any order. It
 * returns a {@link Future}, or nothing. It must not block or wait for a call to the cluster. Verticles on the node's
 * Vert.x pause and end with the node.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Deploy {}
