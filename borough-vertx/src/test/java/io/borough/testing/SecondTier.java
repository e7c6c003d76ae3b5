package io.borough.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a {@link UnitTest}, or one test of a unit or {@link SmokeTest}, that {@code mvn verify} leaves to {@code
 * -Pcluster} because it takes seconds: it tries many random cases, or waits for a real timeout or an election.
 */
@Tag("second-tier")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface SecondTier {
}
