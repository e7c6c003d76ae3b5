package io.borough.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Marks a test class that starts other processes.
 *
 * <p>It runs alone in its JVM, because its processes take the cores. Other JVMs run tests meanwhile.
 */
@Tag("process")
@Isolated
@ExtendWith(BrokenInvariants.class)
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface ProcessTest {
}
