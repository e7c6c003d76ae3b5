package io.borough.verticles.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Principal;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a token's roles and prefixes open. */
@UnitTest
@ExtendWith(VertxExtension.class)
class RolesHttpTest {
  private static final Map<AccessRole, String> TOKENS = new EnumMap<>(AccessRole.class);
  private static final MemoryNode NODE = new MemoryNode();
  private static String cartToken;
  private static String dotToken;
  private static GatewayVerticle gateway;

  @BeforeAll
  static void start(@TempDir Path folder, Vertx vertx, VertxTestContext test) throws IOException {
    Path file = folder.resolve("tokens");
    for (AccessRole role : AccessRole.values()) {
      TOKENS.put(role, add(file, new Grant("a " + role, EnumSet.of(role), List.of())));
    }
    cartToken = add(file, new Grant("shop", EnumSet.of(AccessRole.WRITER, AccessRole.CALLER),
        List.of("cart/", "x", ".view/cart-")));
    dotToken = add(file, new Grant("dots", EnumSet.of(AccessRole.WRITER), List.of(".", ".view")));
    gateway = Gateways.of(NODE, new BoroughOptions().setHttpPort(0)
        .setSecurity(new SecurityOptions().setTokensPath(file.toString())));
    vertx.deployVerticle(gateway).onComplete(test.succeedingThenComplete());
  }

  private static String add(Path file, Grant grant) throws IOException {
    String token = Tokens.create();
    Tokens.append(file, Tokens.line(token, grant));
    return token;
  }

  private static int status(String method, String path, String token) {
    return RawHttp.ask(gateway.port(), method, path, new byte[0], "Authorization: Bearer " + token,
        "Content-Type: application/json").status();
  }

  @Test
  void aTokenNamesThePrincipal() {
    status("POST", "/partitions/cart%2Fa/requests", cartToken);
    assertThat(NODE.lastPrincipal).isEqualTo(Principal.of("shop"));
  }

  /** A new route of the gateway gets a line here: who may use it. */
  @ParameterizedTest
  @CsvSource({
      "GET, /partitions/p/entries/k, reader writer",
      "HEAD, /partitions/p/entries/k, reader writer",
      "PUT, /partitions/p/entries/k, writer",
      "DELETE, /partitions/p/entries/k, writer",
      "GET, /partitions/p/entries, reader writer",
      "DELETE, /partitions/p/entries, writer",
      "GET, /partitions/p/blobs/k, reader writer",
      "HEAD, /partitions/p/blobs/k, reader writer",
      "PUT, /partitions/p/blobs/k, writer",
      "DELETE, /partitions/p/blobs/k, writer",
      "POST, /partitions/p/batch, writer",
      "POST, /partitions/p/reads, reader writer",
      "GET, /partitions/p, reader writer caller monitor operator",
      "POST, /partitions/p/requests, caller",
      "POST, /partitions/p/requests/add, caller",
      "GET, /partitions/p/service, caller",
      "GET, /partitions/p/openapi, caller",
      "GET, /access, reader writer caller monitor operator",
      "GET, /partitions, reader writer",
      "DELETE, /partitions/p, writer",
      "GET, /partitions/p/timers, reader writer",
      "GET, /partitions/p/history, reader writer",
      "GET, /partitions/p/export, reader writer",
      "POST, /partitions/p/import, writer",
      "GET, /partitions/p/changes, reader writer",
      "GET, /changes, reader writer",
      "GET, /views, reader writer operator",
      "GET, /views/v, reader writer operator",
      "GET, /views/v/rows, reader writer",
      "GET, /views/v/totals, reader writer",
      "GET, /views/v/groups, reader writer",
      "GET, /patterns/p*/pending, reader writer operator",
      "GET, /patterns/p*/versions, reader writer operator",
      "POST, /patterns/p*/migrate, operator",
      "GET, /schedules, reader writer operator",
      "DELETE, /schedules/s, operator",
      "GET, /task-limits, reader writer operator",
      "POST, /task-limits/t/pause, operator",
      "POST, /task-limits/t/resume, operator",
      "PUT, /task-limits/t/rate, operator",
      "PUT, /task-limits/t/max-running, operator",
      "DELETE, /task-limits/t, operator",
      "GET, /erasures, reader writer operator",
      "GET, /partitions/p/erasures, reader writer operator",
      "GET, /outboxes, reader writer operator",
      "GET, /partitions/p/outbox, reader writer operator",
      "GET, /partitions/p/dead-letters, reader writer operator",
      "DELETE, /partitions/p/dead-letters/7, operator",
      "POST, /partitions/p/dead-letters/7/retry, operator",
      "POST, /backups/log, operator",
      "GET, /partitions/p/tasks, reader writer",
      "DELETE, /partitions/p/tasks/k, writer",
      "GET, /runs?pattern=p*, reader writer",
      "GET, /partitions/p/run/result?timeoutMs=1, caller",
      "GET, /ring, reader writer caller monitor operator",
      "GET, /nodes, reader writer caller monitor operator",
      "GET, /nodes/node-1, reader writer caller monitor operator",
      "GET, /shards, reader writer caller monitor operator",
      "GET, /status, reader writer caller monitor operator",
      "GET, /events, reader writer caller monitor operator",
      "GET, /metrics, reader writer caller monitor operator",
      "GET, /calls, reader writer caller monitor operator",
      "GET, /calls/failures, reader writer",
      "GET, /hot, reader writer operator",
      "POST, /shards/1/split, operator",
      "POST, /nodes/node-1/leave, operator"
  })
  void aRouteIsOpenToTheseRolesOnly(String method, String path, String roles) {
    assertThat(TOKENS.keySet().stream().filter(role -> status(method, path, TOKENS.get(role)) != 403))
        .map(AccessRole::toString).containsExactlyInAnyOrder(roles.split(" "));
    assertThat(status(method, path, "borough_another")).isEqualTo(401);
  }

  @Test
  void noSingleRoleSettles() {
    assertThat(TOKENS.values()).map(token -> status("POST", "/partitions/p/steps/1/settle", token)).containsOnly(403);
  }

  @ParameterizedTest
  @CsvSource({"/partitions/p/run/retry", "/partitions/p/run/restart", "/partitions/p/run/terminate",
      "/runs/retry?pattern=p*", "/runs/restart?pattern=p*"})
  void noSingleRoleGivesARunAnOrder(String path) {
    assertThat(TOKENS.values()).map(token -> status("POST", path, token)).containsOnly(403);
  }

  @Test
  void runsAreListedAndAwaitedOnlyWithinThePrefixes() {
    assertThat(List.of("/runs?pattern=*", "/runs?pattern=cart*", "/partitions/order%2F1/run/result"))
        .map(path -> status("GET", path, cartToken)).containsOnly(403);
    assertThat(status("GET", "/runs?pattern=cart/*", cartToken)).isNotEqualTo(403);
  }

  @Test
  void noSingleRoleErases() {
    assertThat(TOKENS.values()).map(token -> status("POST", "/partitions/p/erasures", token)).containsOnly(403);
  }

  @Test
  void aTokenLearnsWhatItOpensAndSearchesNothingElse() {
    assertThat(RawHttp.ask(gateway.port(), "GET", "/access", "Authorization: Bearer " + cartToken).text()).isEqualTo(
        "{\"open\":false,\"name\":\"shop\",\"roles\":[\"writer\",\"caller\"],"
            + "\"prefixes\":[\"cart/\",\"x\",\".view/cart-\"]}");
    assertThat(Stream.of("/partitions?searchMs=9", "/partitions?searchMs=9&prefix=car", "/partitions/p/service"))
        .map(path -> status("GET", path, cartToken)).containsOnly(403);
  }

  /** A view shows data of partitions that the token may not read, whatever its name. */
  @Test
  void aTokenWithPrefixesOpensOnlyTheViewsWhosePartitionsItMayRead() {
    assertThat(Stream.of("/views", "/views?prefix=x", "/views/x", "/views/x/rows", "/views/cart%2F1/rows",
        "/views/x/totals?group=cart/1", "/views/x/groups"))
        .map(path -> status("GET", path, cartToken)).containsOnly(403);
    assertThat(Stream.of("/views?prefix=cart-", "/views/cart-open", "/views/cart-open/rows",
        "/views/cart-open/totals", "/views/cart-open/groups"))
        .map(path -> status("GET", path, cartToken)).containsOnly(501); // this node has no views
  }

  @Test
  void aPrefixOpensBoroughsOwnPartitionsOnlyIfItNamesThem() {
    for (String open : List.of(".config", ".view%2Fall")) {
      assertThat(status("PUT", "/partitions/" + open + "/entries/k", dotToken)).as(open).isEqualTo(204);
    }
    assertThat(Stream.of("/partitions/.schema%2F/entries", "/partitions/.shared%2Fdefault%2Flock%2Fa/entries",
        "/changes?prefix=.shared", "/changes?prefix=.schedule/").map(path -> status("GET", path, dotToken)))
        .containsOnly(403);
  }

  @Test
  void aTokenWithPrefixesOpensOnlyPartitionsThatBeginWithOneOfThem() {
    for (String open : List.of("cart%2F1", "cart%2F", "x", "xyz")) {
      assertThat(status("PUT", "/partitions/" + open + "/entries/k", cartToken)).as(open).isEqualTo(204);
      assertThat(status("GET", "/partitions/" + open, cartToken)).as(open).isNotEqualTo(403);
    }
    for (String closed : List.of("cart", "Cart%2F1", "p", "%2Fcart%2F1", "p%2Fcart%2F")) {
      for (String route : List.of("/blobs/k", "/entries/k", "/entries", "/outbox", "/dead-letters", "/export", "")) {
        assertThat(status("GET", "/partitions/" + closed + route, cartToken)).as(closed + route).isEqualTo(403);
      }
      assertThat(status("POST", "/partitions/" + closed + "/requests", cartToken)).as(closed).isEqualTo(403);
      assertThat(status("GET", "/partitions/" + closed + "/changes", cartToken)).as(closed).isEqualTo(403);
      assertThat(status("GET", "/patterns/" + closed + "*/pending", cartToken)).as(closed).isEqualTo(403);
      assertThat(status("GET", "/patterns/" + closed + "*/versions", cartToken)).as(closed).isEqualTo(403);
      assertThat(status("GET", "/changes?prefix=" + closed, cartToken)).as(closed).isEqualTo(403);
      assertThat(status("POST", "/partitions/" + closed + "/import", cartToken)).as(closed).isEqualTo(403);
    }
    assertThat(status("GET", "/partitions?prefix=cart/1", cartToken)).isEqualTo(200);
    assertThat(status("GET", "/partitions?prefix=car", cartToken)).isEqualTo(403);
    assertThat(status("GET", "/outboxes?prefix=cart/", cartToken)).isNotEqualTo(403);
    assertThat(status("GET", "/changes?prefix=cart/", cartToken)).isNotEqualTo(403);
    assertThat(status("GET", "/schedules?prefix=cart/", cartToken)).isNotEqualTo(403);
    assertThat(status("GET", "/schedules", cartToken)).isEqualTo(403);
    assertThat(status("GET", "/changes", cartToken)).isEqualTo(403);
    assertThat(status("GET", "/outboxes", cartToken)).isEqualTo(403);
    assertThat(Stream.of("/ring", "/metrics").map(path -> status("GET", path, cartToken))).containsOnly(200);
  }

  @Test
  void aTokenThatDoesNotSufficeIsToldSo() {
    RawHttp.Answer answer = RawHttp.ask(gateway.port(), "GET", "/partitions/p", "Authorization: Bearer " + cartToken);
    assertThat(answer.header("WWW-Authenticate"))
        .startsWith("Bearer realm=\"borough\", error=\"insufficient_scope\", error_description=");
  }
}
