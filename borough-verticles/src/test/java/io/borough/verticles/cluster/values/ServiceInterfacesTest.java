package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.borough.Entry;
import io.borough.ItemStream;
import io.borough.Page;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Usual interfaces are served, and what cannot work is refused when it is deployed. */
@NodeTest
public class ServiceInterfacesTest {
  private static final Buffer KEY = Buffer.buffer("key");

  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  record User(String name, int age) {}

  interface Store<T> {
    Future<Void> put(T value);

    @Shared
    Future<List<T>> all();

    Future<T> first(T[] values);
  }

  interface Users extends Store<User> {
    @Override
    Future<Void> put(User user);

    Future<Integer> age(List<? extends User> users);

    Future<Integer> age(User one, User other);

    @Override
    String toString();

    default Future<Void> put(String name, int age) {
      return put(named(name, age));
    }

    static User named(String name, int age) {
      return new User(name, age);
    }
  }

  static final class UsersActor extends ServiceActor implements Users {
    @Override
    public Future<Void> put(User user) {
      turn().put(KEY, Codec.of(User.class).encode(user));
      return Future.succeededFuture();
    }

    @Override
    public Future<List<User>> all() {
      return state().get(KEY).map(bytes -> List.of(Codec.of(User.class).decode(bytes)));
    }

    @Override
    public Future<User> first(User[] values) {
      return Future.succeededFuture(values[0]);
    }

    @Override
    public Future<Integer> age(List<? extends User> users) {
      return Future.succeededFuture(users.stream().mapToInt(User::age).sum());
    }

    @Override
    public Future<Integer> age(User one, User other) {
      return Future.succeededFuture(one.age() - other.age());
    }
  }

  @Test
  void anInterfaceWithAGenericParentOverloadsAndWildcardsIsServed() {
    Users users = node.deploy(Users.class, Users.class, UsersActor::new);
    User ada = new User("ada", 36);
    Store<User> store = users;
    await(store.put(new User("bob", 1)));
    await(users.put("ada", 36));
    assertThat(await(users.all())).containsExactly(ada);
    assertThat(await(users.first(new User[] {ada}))).isEqualTo(ada);
    assertThat(await(users.age(List.of(ada, ada)))).isEqualTo(72);
    assertThat(await(users.age(ada, new User("bob", 1)))).isEqualTo(35);
    assertThat(node.call(Users.class, "age", "[{\"age\":3},{\"age\":1}]").body()).isEqualTo("[2]");
    assertThat(node.call(Users.class, "age", "[1,2,3]").body()).contains("UNREADABLE_ARGUMENTS");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Cash.class))
  interface Payment {}

  record Cash(long cents) implements Payment {}

  record Card(long cents) implements Payment {}

  interface Till {
    Future<List<Payment>> pay(boolean cash);

    @Shared
    Future<Integer> pay(int one, int other);
  }

  static final class TillActor extends ServiceActor implements Till {
    @Override
    public Future<List<Payment>> pay(boolean cash) {
      turn().put(KEY, KEY);
      return Future.succeededFuture(List.of(cash ? new Cash(1) : new Card(1)));
    }

    @Override
    public Future<Integer> pay(int one, int other) {
      return Future.succeededFuture(one + other);
    }
  }

  @Test
  void aResultOfASubtypeThatIsNotListedFailsItsTurn() {
    Till till = node.deploy(Till.class, Till.class, TillActor::new);
    BoroughException failure = failure(till.pay(false));
    assertThat(failure.code()).isEqualTo(ErrorCode.TURN_FAILED);
    assertThat(failure).hasMessageContainingAll("pay", "Card");
    assertThat(await(node.borough().partition("Till").get(KEY))).isNull();
    assertThat(await(till.pay(true))).containsExactly(new Cash(1));
  }

  @Test
  void aReadWhoseBodyFitsNoOverloadHasUnreadableArguments() {
    await(node.borough().deployService("till-reads", Till.class, TillActor::new, new DeploymentOptions()));
    String[] headers = {"Borough-Method", "pay", "Borough-Read", "true", "Content-Type", "application/json"};
    assertThat(node.post("till-reads", "[1,2,3]", headers).body()).contains("UNREADABLE_ARGUMENTS");
    assertThat(node.post("till-reads", "[true]", headers).body()).contains("METHOD_WRITES");
    assertThat(node.post("till-reads", "[1,2]", headers).body()).isEqualTo("[3]");
  }

  interface Roster {
    void add(List<User> users);

    @Shared
    ItemStream<Page.Row<String, User>> rows();

    Future<Flow.Publisher<Buffer>> keys();
  }

  static final class RosterActor extends ServiceActor implements Roster {
    private final Table<String, User> users = declareTable("users", String.class, User.class);

    @Override
    public void add(List<User> added) {
      added.forEach(user -> users.put(user.name(), user));
    }

    @Override
    public ItemStream<Page.Row<String, User>> rows() {
      return ItemStream.of(users.scan());
    }

    @Override
    public Future<Flow.Publisher<Buffer>> keys() {
      return Future.succeededFuture(ItemStream.of(state().scan(new ScanOptions()).map(Entry::key)).toPublisher());
    }
  }

  @Test
  void aScanIsAStreamOverHttpAndInOpenApiWhateverItsDeclaredType() {
    node.deploy(Roster.class, Roster.class, RosterActor::new).add(List.of(new User("bob", 1), new User("ada", 2)));
    assertThat(node.call(Roster.class, "rows", "[]").body()).isEqualTo("""
        {"key":"ada","value":{"name":"ada","age":2}}
        {"key":"bob","value":{"name":"bob","age":1}}
        """);
    assertThat(node.call(Roster.class, "keys", "[]").body()).isEqualTo(":users/ada:users/bob");
    assertThat(node.http().send("GET", "/partitions/Roster/openapi", null).body())
        .contains("application/x-ndjson", "application/octet-stream", "\"key\"").doesNotContain("Publisher");
  }

  record Loan(LocalDate from, Duration term, Optional<User> by) {}

  interface Loans {
    Future<Optional<Loan>> keep(Optional<Loan> loan);
  }

  static final class LoansActor extends ServiceActor implements Loans {
    @Override
    public Future<Optional<Loan>> keep(Optional<Loan> loan) {
      return Future.succeededFuture(loan.map(Codec.of(Loan.class)::encode).map(Codec.of(Loan.class)::decode));
    }
  }

  @Test
  void optionalAndJavaTimeWorkWithoutModules() {
    Loans loans = node.deploy(Loans.class, Loans.class, LoansActor::new);
    Loan loan = new Loan(LocalDate.of(2024, 2, 29), Duration.ofHours(36), Optional.of(new User("ada", 36)));
    assertThat(await(loans.keep(Optional.of(loan)))).contains(loan);
    assertThat(await(loans.keep(Optional.empty()))).isEmpty();
    assertThat(node.call(Loans.class, "keep", "{\"from\":\"2024-02-29\",\"term\":\"PT36H\"}").body())
        .isEqualTo("{\"from\":\"2024-02-29\",\"term\":\"PT36H\",\"by\":null}");
    assertThat(node.call(Loans.class, "keep", "{\"from\":\"2023-02-29\"}").body()).contains("UNREADABLE_ARGUMENTS");
  }

  interface Outcome {}

  record Paid(long cents) implements Outcome {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  interface Unlisted {}

  record Receipt(List<Outcome> outcomes) {}

  record Patterned(@JsonFormat(pattern = "dd.MM.uuuu") LocalDate day) {}

  /** Jackson writes it, and has no constructor to read it by. */
  static final class Pair {
    public final int left;

    Pair(int left, int right) {
      this.left = left + right;
    }
  }

  /** Jackson writes an object, and reads only text. */
  public static final class Name {
    public final String text;

    public Name(String text) {
      this.text = text;
    }
  }

  static final class Hidden {
    private int value;
  }

  interface Returns<T> {
    default Future<String> unused() {
      return Future.succeededFuture();
    }

    Future<T> fetch();
  }

  interface Open {
    Future<Outcome> fetch();
  }

  interface NoConstructor {
    Future<Pair> fetch();
  }

  interface Nested extends Returns<Optional<Receipt>> {}

  interface Items extends Returns<ReadStream<Pair>> {}

  interface NoSubtypes extends Returns<Unlisted> {}

  interface Keys extends Returns<Map<User, String>> {}

  interface Formats extends Returns<Patterned> {}

  interface OnlyFromText extends Returns<Name> {}

  interface NoProperties extends Returns<Hidden> {}

  interface Argument {
    Future<Void> fetch(Runnable task);
  }

  @SuppressWarnings("unchecked") // no actor is called
  private static Future<String> deployWithoutActor(Class<?> service) {
    return node.borough().deployService(service.getSimpleName(), (Class<ServiceActor>) service,
        () -> new ServiceActor() { }, new DeploymentOptions());
  }

  @ParameterizedTest
  @CsvSource({"Open,$Outcome", "NoConstructor,$Pair", "Nested,$Outcome", "Items,$Pair", "NoSubtypes,$Unlisted",
      "Keys,$User", "Formats,jsr310", "OnlyFromText,$Name", "NoProperties,$Hidden", "Argument,Runnable"})
  void whatCannotWorkIsRefusedAtDeploymentByMethodAndType(String service, String type) throws ClassNotFoundException {
    Class<?> refused = Class.forName(ServiceInterfacesTest.class.getName() + "$" + service);
    BoroughException refusal = failure(deployWithoutActor(refused));
    assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(refusal).hasMessageContainingAll(service, "fetch", type);
  }

  static final class OpenActor extends ServiceActor implements Open {
    @Override
    public Future<Outcome> fetch() {
      turn().put(KEY, KEY);
      return Future.succeededFuture(new Paid(1));
    }
  }

  /** No node serves such an interface, so a function stands for code that another caller has. */
  @Test
  void aCallWhoseResultTheCallerCannotReadIsNotSent() {
    assertThat(failure(node.borough().deployActor("by-class", OpenActor::new, new DeploymentOptions())))
        .hasMessageContaining("fetch");
    node.borough().turns("by-class", turn -> Future.succeededFuture(turn.put(KEY, KEY)).map(Payload.of("")));
    assertThat(failure(node.borough().service(Open.class, "by-class").fetch()).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(await(node.borough().partition("by-class").get(KEY))).isNull();
  }

  record Tree(List<Tree> children, @JsonIgnore Runnable ignored,
      @JsonProperty(access = JsonProperty.Access.READ_ONLY) Outcome shown,
      @JsonDeserialize(as = Paid.class) Outcome named, @JsonDeserialize(contentAs = Paid.class) List<Outcome> all,
      @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Paid.class)) List<Outcome> marked) {
    public Outcome getComputed() {
      return named;
    }
  }

  record Id(@JsonValue String text) {
    @JsonCreator
    Id {}
  }

  record Nothing() {}

  interface Unusual {
    Future<Tree> tree(Id id, Name name, Nothing nothing);

    Future<Object> any(Object any, Number number, JsonNode tree, JsonObject object, JsonArray array, Buffer bytes);

    Future<Map<Id, Nothing>> usual(UUID id, URI uri, Date date, Instant instant, EnumSet<TimeUnit> units,
        CharSequence text, Iterable<User> users, Exception failure);

    Future<ReadStream<Buffer>> bytes();
  }

  @Test
  void whatJacksonReadsInAnyWayIsDeployed() {
    assertThat(await(deployWithoutActor(Unusual.class))).isNotNull();
  }

  interface Listener {
    Future<Void> tell(List<?> events);
  }

  abstract static class ListeningActor extends ServiceActor implements Loans, Listener {}

  /** Programs rely on it: their actors implement such interfaces beside the one that they serve. */
  @Test
  void anInterfaceWithWildcardsYieldsToAPlainOneOfTheSameActor() {
    assertThat(ServiceActor.serviceOf(ListeningActor.class)).isEqualTo(Loans.class);
    assertThat(ServiceActor.serviceOf(UsersActor.class)).isEqualTo(Users.class);
  }
}
