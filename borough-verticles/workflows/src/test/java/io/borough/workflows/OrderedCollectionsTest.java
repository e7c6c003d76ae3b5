package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A map or a set that has an order keeps it on every way, and that order makes no other request. */
@NodeTest
@BoroughTest(callSeconds = 60)
class OrderedCollectionsTest {
  private static final List<String> STEPS = List.of("wash", "cut", "boil");
  private static final Map<String, String> SEEN = new ConcurrentHashMap<>();

  enum Heat { LOW, HIGH }

  sealed interface Dish {
    record Soup(int bowls) implements Dish {}

    record Stew(int bowls) implements Dish {}
  }

  record Recipe(SequencedMap<String, Integer> sequenced, Map<String, Integer> map, HashMap<String, Integer> hashMap,
      Map<String, Integer> unmodifiable, List<Optional<Map<String, Map<String, Integer>>>> deep,
      SortedMap<String, Integer> sorted, SequencedSet<String> sequencedSet, Set<String> set, HashSet<String> hashSet,
      Set<String> descending, Set<Heat> heats, SequencedCollection<String> collection, Deque<String> deque,
      Map<String, Dish> dishes) {
    static Recipe soup() {
      Set<String> descending = new TreeSet<>(Comparator.reverseOrder());
      descending.addAll(List.of("a", "b", "c"));
      Map<String, Dish> dishes = new LinkedHashMap<>();
      STEPS.forEach(step -> dishes.put(step, new Dish.Soup(1)));
      return new Recipe(minutes(STEPS), minutes(STEPS), minutes(STEPS), Collections.unmodifiableMap(minutes(STEPS)),
          List.of(Optional.of(Map.of("soup", minutes(STEPS)))), new TreeMap<>(minutes(STEPS)),
          new LinkedHashSet<>(STEPS), new LinkedHashSet<>(STEPS), new LinkedHashSet<>(STEPS),
          descending, new LinkedHashSet<>(List.of(Heat.HIGH, Heat.LOW)), STEPS,
          new ArrayDeque<>(STEPS), dishes);
    }
  }

  interface Kitchen {
    Future<Recipe> see(String way, Recipe recipe);

    Future<Void> passOn(Recipe recipe);

    Future<Void> keep(Recipe recipe);

    Future<List<Recipe>> kept();

    Future<String> add(Map<String, Integer> minutes);

    Future<String> both(Map<String, Integer> first, Map<Integer, Integer> second);
  }

  interface Oven {
    Future<Recipe> see(String way, Recipe recipe);
  }

  interface Dinner extends Workflow<Recipe, Recipe> {}

  static final class KitchenActor extends ServiceActor implements Kitchen {
    private final Value<Recipe> recipe = declareValue("recipe", Recipe.class, null);
    private final Table<String, Recipe> recipes = declareTable("recipes", String.class, Recipe.class);
    private final Value<Integer> turns = declareValue("turns", Integer.class, 0);

    @Override
    public Future<Recipe> see(String way, Recipe given) {
      return seen(way, given);
    }

    @Override
    public Future<Void> passOn(Recipe given) {
      turn().send(Kitchen.class, "kitchen/other", other -> other.see("message", given));
      turn().setTimer("timer", Duration.ofMillis(1), Kitchen.class, me -> me.see("timer", given));
      turn().callTask("task", Oven.class, oven -> oven.see("task", given));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> keep(Recipe given) {
      recipe.set(given);
      recipes.put("soup", given);
      return Future.succeededFuture();
    }

    @Override
    public Future<List<Recipe>> kept() {
      return recipes.get("soup").map(row -> List.of(recipe.get(), row));
    }

    @Override
    public Future<String> add(Map<String, Integer> minutes) {
      return Future.succeededFuture(turns.update(count -> count + 1) + " " + minutes.keySet());
    }

    @Override
    public Future<String> both(Map<String, Integer> first, Map<Integer, Integer> second) {
      return Future.succeededFuture(first.keySet() + " " + second.keySet());
    }
  }

  static final class DinnerActor extends WorkflowActor<Recipe, Recipe> implements Dinner {
    static final WorkflowDeclaration<Recipe, Recipe> DINNER = WorkflowDeclaration.named(Recipe.class, Recipe.class,
        (flow, input) -> {
          Recipe baked = flow.callTask("bake", Oven.class, oven -> oven.see("task step", input)).await();
          return flow.call("serve", Kitchen.class, "kitchen/dinner", other -> other.see("call step", baked)).await();
        });

    DinnerActor() {
      super(DINNER);
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.turns("pantry", turn -> {
      turn.put(Buffer.buffer("opened"), Buffer.buffer());
      return Future.succeededFuture(Payload.of(null));
    });
    node.tasks(Oven.class, task -> OrderedCollectionsTest::seen, new TaskOptions());
    return Future.all(node.deployService("kitchen/*", Kitchen.class, KitchenActor::new, new ActorOptions()),
        node.deployService("dinner/*", Dinner.class, DinnerActor::new, new ActorOptions()));
  }

  private static Future<Recipe> seen(String way, Recipe recipe) {
    SEEN.put(way, recipe.toString());
    return Future.succeededFuture(recipe);
  }

  private static LinkedHashMap<String, Integer> minutes(List<String> steps) {
    LinkedHashMap<String, Integer> minutes = new LinkedHashMap<>();
    steps.forEach(step -> minutes.put(step, step.length()));
    return minutes;
  }

  private static void assertSeen(String... ways) {
    await().atMost(Futures.PATIENCE).until(() -> SEEN.keySet().containsAll(List.of(ways)));
    assertThat(ways).allSatisfy(way -> assertThat(SEEN.get(way)).isEqualTo(Recipe.soup().toString()));
  }

  private static Kitchen once(Borough borough, String name) {
    return borough.service(Kitchen.class, "kitchen/" + name, new RequestOptions().setRequestId("once"));
  }

  /** Sends the bytes that release 14 has for a call of {@code add}. */
  private static String addSorted(Borough borough, String name) {
    Payload request = Payload.of(new JsonObject().put("boil", 4).put("cut", 3).put("wash", 4));
    request.headers().set(ServiceActor.METHOD, "add");
    return borough.request("kitchen/" + name, request, new RequestOptions().setRequestId("once")).await()
        .body(String[].class)[0];
  }

  @Test
  void aCallAndItsResultKeepTheOrder(Borough borough) {
    assertThat(borough.service(Kitchen.class, "kitchen/call").see("call", Recipe.soup()).await())
        .hasToString(Recipe.soup().toString());
    assertSeen("call");
  }

  @Test
  void messagesTimersAndTasksKeepTheOrder(Borough borough) {
    borough.service(Kitchen.class, "kitchen/passing").passOn(Recipe.soup()).await();
    assertSeen("message", "timer", "task");
  }

  @Test
  void stateKeepsTheOrder(Borough borough) {
    Kitchen kitchen = borough.service(Kitchen.class, "kitchen/state");
    kitchen.keep(Recipe.soup()).await();
    assertThat(kitchen.kept().await()).hasToString(List.of(Recipe.soup(), Recipe.soup()).toString());
  }

  @Test
  void theInputTheStepsAndTheResultOfARunKeepTheOrder(Borough borough) {
    borough.service(Dinner.class, "dinner/soup").start(Recipe.soup()).await();
    assertThat(Workflows.result(borough, Dinner.class, "dinner/soup").await()).hasToString(Recipe.soup().toString());
    assertSeen("task step", "call step");
  }

  @Test
  void aMapWithoutAnOrderIsSortedAlsoBesideOneThatHasAnOrder(Borough borough) {
    assertThat(borough.service(Kitchen.class, "kitchen/both").both(minutes(STEPS), Map.of(9, 0, 10, 0, -1, 0)).await())
        .isEqualTo("[wash, cut, boil] [-1, 9, 10]");
  }

  /** A copy of {@code Map.of} has another order in each process. */
  @Test
  void anEqualMapInAnyOrderRepeatsARequest(Borough borough) {
    List<Function<String, String>> calls = List.of(
        name -> once(borough, name).add(minutes(STEPS)).await(),
        name -> once(borough, name).add(minutes(List.of("cut", "wash", "boil"))).await(),
        name -> once(borough, name).add(Map.copyOf(minutes(STEPS))).await(),
        name -> addSorted(borough, name));
    List<String> replies = List.of("1 [wash, cut, boil]", "1 [cut, wash, boil]", "1 [boil, cut, wash]",
        "1 [boil, cut, wash]");
    for (int first = 0; first < calls.size(); first++) {
      assertThat(calls.get(first).apply("repeated-" + first)).isEqualTo(replies.get(first));
      for (Function<String, String> repetition : calls) {
        assertThat(repetition.apply("repeated-" + first)).isEqualTo(replies.get(first));
      }
    }
  }

  @Test
  void aMapCountsAsItWasWhenTheMethodWasCalled(Borough borough) {
    Function<List<String>, Future<Void>> call = steps -> borough.run(Kitchen.class, "kitchen/changed",
        new RequestOptions().setRequestId("once"), kitchen -> {
          Map<String, Integer> minutes = minutes(steps);
          kitchen.add(minutes);
          minutes.clear();
        });
    call.apply(STEPS).await();
    assertThatThrownBy(call.apply(List.of("wash", "cut"))::await).isInstanceOfSatisfying(BoroughException.class,
        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.REQUEST_ID_REUSED));
  }

  @Test
  void anotherMapVariantOrUserIsAnotherRequest(Borough borough) {
    once(borough, "reused").add(minutes(STEPS)).await();
    Kitchen ofBob = borough.service(Kitchen.class, "kitchen/reused-by-bob",
        new RequestOptions().setRequestId("once").setPrincipal(Principal.of("bob")));
    ofBob.add(minutes(STEPS)).await();
    RequestOptions once = new RequestOptions().setRequestId("once");
    borough.request("pantry", Payload.of(new Dish.Soup(1)), once).await();
    assertThat(List.<Future<?>>of(once(borough, "reused").add(minutes(List.of("wash", "cut"))),
        borough.request("pantry", Payload.of(new Dish.Stew(1)), once),
        once(borough, "reused-by-bob").add(minutes(STEPS)))).allSatisfy(call -> assertThatThrownBy(call::await)
            .isInstanceOfSatisfying(BoroughException.class,
                refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.REQUEST_ID_REUSED)));
  }
}
