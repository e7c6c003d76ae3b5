package io.borough.cluster.impl;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.cluster.impl.Deployed.Member;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.junit5.VertxExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class DeployedTest {
  @Test
  void thisVertxHasEveryMember(Vertx vertx) {
    await(vertx.deployVerticle(context -> Future.succeededFuture()));
    Deployed deployed = Deployed.all(vertx).get(0);
    for (Member member : Member.values()) {
      Object owner = switch (member) {
        case DEPLOYING -> deployed.manager();
        case PARENT -> deployed.deployment();
        case CHILDREN -> new CloseFuture();
      };
      assertThat(member.read(owner, this)).as(member.name()).isNotSameAs(this);
    }
  }
}
