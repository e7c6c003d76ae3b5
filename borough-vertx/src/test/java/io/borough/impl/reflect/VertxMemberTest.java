package io.borough.impl.reflect;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Handler;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

@UnitTest
class VertxMemberTest {
  @Test
  void thisVertxHasEveryMember() {
    assertThat(VertxMember.values()).allMatch(VertxMember::isUsable);
  }

  @Test
  void aFieldOfAnotherTypeHasNoHandle() {
    assertThat(VertxMember.DELIVERY_CHAIN.handle(Handler[].class)).isNotNull();
    assertThat(VertxMember.DELIVERY_CHAIN.handle(int.class)).isNull();
  }

  @Test
  void aVertxWithoutTheMembersCausesNoFailure() throws Exception {
    URL[] classes = {VertxMember.class.getProtectionDomain().getCodeSource().getLocation()};
    try (URLClassLoader loader = new URLClassLoader(classes, VertxMember.class.getClassLoader()) {
      @Override
      public Class<?> loadClass(String name) throws ClassNotFoundException {
        if (name.matches("io\\.vertx\\..*\\.impl\\..*")) {
          throw new ClassNotFoundException(name);
        }
        return name.startsWith(VertxMember.class.getPackageName()) ? findClass(name) : super.loadClass(name);
      }
    }) {
      Class<?> type = loader.loadClass(VertxMember.class.getName());
      for (Object member : type.getEnumConstants()) {
        assertThat(type.getMethod("isUsable").invoke(member)).isEqualTo(false);
        assertThat(type.getMethod("read", Object.class).invoke(member, this)).isNull();
        assertThat(type.getMethod("trySet", Object.class, Object.class).invoke(member, this, null)).isEqualTo(false);
        assertThat(type.getMethod("handle", Class.class).invoke(member, int.class)).isNull();
      }
    }
  }
}
