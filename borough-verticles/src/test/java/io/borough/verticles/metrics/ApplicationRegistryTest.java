package io.borough.verticles.metrics;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.micrometer.MicrometerMetricsFactory;
import io.vertx.micrometer.MicrometerMetricsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

@UnitTest
class ApplicationRegistryTest {
  private static Vertx vertx(MeterRegistry registry) {
    return Vertx.builder()
        .with(new VertxOptions().setMetricsOptions(new MicrometerMetricsOptions().setEnabled(true)
            .setRegistryName("of the application")))
        .withMetrics(new MicrometerMetricsFactory(registry)).build();
  }

  @Test
  void itIsTheOneThatTheVertxWasGiven() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Vertx vertx = vertx(registry);
    try {
      assertThat(ApplicationRegistry.of(vertx)).isSameAs(registry);
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void aVertxWithoutMetricsHasNone() {
    Vertx vertx = Vertx.vertx();
    try {
      assertThat(ApplicationRegistry.of(vertx)).isNull();
      assertThat(ApplicationRegistry.of(null)).isNull();
    } finally {
      await(vertx.close());
    }
  }

  /** The library is optional: a node that cannot load it must start all the same. */
  @Test
  void withoutTheLibraryThereIsNone() throws ReflectiveOperationException {
    Vertx vertx = vertx(new SimpleMeterRegistry());
    try {
      Method of = new WithoutLibrary().loadClass(ApplicationRegistry.class.getName())
          .getDeclaredMethod("of", Vertx.class);
      of.setAccessible(true);
      assertThat(of.invoke(null, vertx)).isNull();
    } finally {
      await(vertx.close());
    }
  }

  /** Loads the class anew, as on a class path that lacks vertx-micrometer-metrics. */
  private static final class WithoutLibrary extends ClassLoader {
    WithoutLibrary() {
      super(ApplicationRegistryTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("io.vertx.micrometer.")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith(ApplicationRegistry.class.getName())) {
        return super.loadClass(name, resolve);
      }
      try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] bytes = file.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
