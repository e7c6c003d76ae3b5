package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Principal;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Value;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A future that an actor keeps continues on the context of the call that has made it, and lends no principal. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
class SharedFuturesTest {
  private static final String REFUSED = "at the method's start";
  private static final Set<String> ARRIVED = ConcurrentHashMap.newKeySet();
  private static volatile Promise<Void> loaded;

  interface Ledger {
    @Shared
    Future<Void> load();

    @Shared
    Future<String> mine();
  }

  static final class LedgerActor extends ServiceActor implements Ledger {
    @Override
    public Future<Void> load() {
      return loaded.future();
    }

    @Override
    public Future<String> mine() {
      return Future.succeededFuture(state().principal().name());
    }
  }

  interface Shop {
    @Shared
    Future<Void> open();

    @Shared
    Future<String> read(String how);

    Future<String> write(boolean shares);
  }

  static final class ShopActor extends ServiceActor implements Shop {
    private final Value<String> sign = declareValue("sign", String.class, "open");
    private Future<Void> rates;

    @Override
    public Future<Void> open() {
      return Future.succeededFuture();
    }

    @Override
    public Future<String> read(String how) {
      ReadTurn own = state();
      rates = rates != null ? rates : ledger(own).load();
      ARRIVED.add(own.principal().name());
      return rates.compose(now -> switch (how) {
        case "call" -> ledger(state()).mine();
        case "ask" -> Future.succeededFuture(state().principal().name());
        case "value" -> Future.succeededFuture(sign.in(state()).get());
        default -> ledger(own).mine();
      });
    }

    @Override
    public Future<String> write(boolean shares) {
      rates = shares && rates != null ? rates : ledger(turn()).load();
      return rates.compose(now -> ledger(turn()).mine());
    }

    private static Ledger ledger(ReadTurn call) {
      return call.service(Ledger.class, "ledger/a", new RequestOptions());
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("ledger/*", Ledger.class, LedgerActor::new, new ActorOptions()),
        node.deployService("shop/*", Shop.class, ShopActor::new, new ActorOptions()));
  }

  @BeforeEach
  void forget() {
    loaded = Promise.promise();
    ARRIVED.clear();
  }

  @ParameterizedTest
  @CsvSource({"call, " + REFUSED, "ask, " + REFUSED, "taken, bob"})
  void aReadThatWaitsForTheLoadOfAnotherUserRunsForItsOwnOrIsRefused(String how, String outcome, Borough borough) {
    shop(borough, how, "ann").open().await(); // the call that activates an actor runs alone
    Future<String> ann = shop(borough, how, "ann").read("value");
    awaitArrival("ann");
    Future<String> bob = shop(borough, how, "bob").read(how);
    awaitArrival("bob");
    loaded.complete();

    assertThat(bob.otherwise(Throwable::getMessage).await()).contains(outcome);
    assertThat(ann.await()).isEqualTo("open");
  }

  @Test
  void aTurnContinuesForItsUserButNotOnTheFutureOfAnotherUsersTurn(Borough borough) {
    loaded.complete();

    assertThat(shop(borough, "turns", "bob").write(false).await()).isEqualTo("bob");
    assertThat(shop(borough, "turns", "ann").write(false).await()).isEqualTo("ann");
    assertThat(shop(borough, "turns", "bob").write(true).otherwise(Throwable::getMessage).await()).contains(REFUSED);
  }

  private static Shop shop(Borough borough, String name, String user) {
    return borough.service(Shop.class, "shop/" + name, new RequestOptions().setPrincipal(Principal.of(user)));
  }

  private static void awaitArrival(String user) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> ARRIVED.contains(user));
  }
}
