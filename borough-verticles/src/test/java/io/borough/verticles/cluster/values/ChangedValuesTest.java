package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.testing.NodeTest;
import io.borough.testing.Trials;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that JSON would change is refused at its write, by each way and however many good ones came before it. */
@NodeTest
public class ChangedValuesTest {
  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  private static Archive archive;

  record Key(String city) {}

  record Code(@JsonValue String text) {}

  record Box<T>(T content) {}

  record Prefixed(String id) {
    Prefixed {
      id = id.startsWith("#") ? id : "user-" + id;
    }
  }

  record Extended(List<String> lines) {
    Extended {
      lines.add("fee");
    }
  }

  record Masked(String pin) {
    @Override
    public String pin() {
      return "****";
    }
  }

  record Sparse(@JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> tags) {}

  record Dated(@JsonFormat(pattern = "yyyy") Date day) {}

  record Audit(JsonArray trail) {
    Audit {
      trail.add("seen");
    }
  }

  record Flipped(byte[] bits) {
    Flipped {
      bits[0] ^= 1;
    }
  }

  record Titled<T>(T content, String name) {
    Titled {
      name = "Dr. " + name;
    }
  }

  static final class Sku {
    @JsonValue
    private final String code;
    private int count;

    @JsonCreator
    Sku(String code) {
      this.code = code;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Sku sku && sku.code.equals(code);
    }

    @Override
    public int hashCode() {
      return code.hashCode();
    }
  }

  static final class Measured {
    public String name;
    private final LongSummaryStatistics statistics = new LongSummaryStatistics();
    private final ReentrantLock lock = new ReentrantLock();
  }

  static final class Keeper {
    private List<Dog> dogs = List.of();

    public List<Dog> getDogs() {
      return dogs;
    }

    public void setDogs(List<Dog> dogs) {
      this.dogs = dogs;
      dogs.forEach(dog -> dog.keeper = this);
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Demanding(@JsonProperty(required = true) String note) {}

  /** Normalizes, which changes nothing the second time. */
  record Tidy(String name, List<String> tags, byte[] key) {
    Tidy {
      name = name.strip();
      tags = List.copyOf(tags);
      key = key.clone();
    }
  }

  record Checked(int number) {
    static final AtomicLong MADE = new AtomicLong();

    Checked {
      MADE.incrementAndGet();
    }
  }

  record Id(@JsonValue String text) {
    Id {
      Checked.MADE.incrementAndGet();
    }
  }

  record Marked(@JsonValue String text) {
    Marked {
      text = "#" + text;
    }
  }

  sealed interface Sale {}

  record Order(List<Checked> lines, Map<DayOfWeek, Optional<Checked>> byDay, Box<Checked> boxed, Sale next)
      implements Sale {
    Order {
      Objects.requireNonNull(byDay, "byDay");
      lines = List.copyOf(lines);
    }
  }

  static class Animal {
    public String name;
  }

  static final class Dog extends Animal {
    public int tricks = 3;
    private transient Keeper keeper;
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static final class Settings {
    public String theme = "light";
  }

  static final class Priced {
    private long price;

    public long getPrice() {
      return 2 * price;
    }
  }

  @JsonIgnoreProperties("listed")
  static final class Account {
    public Animal pet;
    public Object any;
    public Number number;
    public Date date;
    public Calendar calendar;
    public Map<Object, String> byAny;
    public Map<String, Long> byName;
    public Map<Code, BigDecimal> byCode;
    public Map<Key, Long> byCity;
    public Collection<String> collection;
    public SortedSet<Key> sorted;
    public Set<Animal> herd = new HashSet<>();
    public Optional<Optional<String>> maybe;
    public Box<ZonedDateTime> time;
    public double[] weights;
    public JsonObject json;
    public Tidy tidy;
    public Settings settings;
    public AtomicLong counter = new AtomicLong();
    private final Object lock = new Object();
    private final Account self = this;
    private final List<String> roleList = new ArrayList<>();
    private int listed;
    private transient int cache;
    @JsonIgnore
    private int ignored;

    public List<String> getRoles() {
      return new ArrayList<>(roleList);
    }
  }

  /** Has a ring of objects outside of its JSON. */
  static final class Seat {
    public int number;
    private final AtomicReference<Seat> left = new AtomicReference<>(this);
  }

  static final class Receipt {
    public final long net;
    public final long tax;

    Receipt(long net, long tax) {
      this.net = net;
      this.tax = tax;
    }
  }

  record Label(@JsonSerialize(converter = Words.class) Key key) {}

  static final class Words extends StdConverter<Key, List<String>> {
    @Override
    public List<String> convert(Key key) {
      return List.of(key.city());
    }
  }

  interface Printer {
    Future<Void> print(Label label);
  }

  interface Archive {
    Future<Void> take(Account account);

    Future<Prefixed> pass(String way, String id);

    Future<Void> get(Prefixed id);

    Future<String> stored();
  }

  static final class ArchiveActor extends ServiceActor implements Archive {
    private final Value<Prefixed> value = declareValue("value", Prefixed.class, null);
    private final Value<String> last = declareValue("last", String.class, "none");

    @Override
    public Future<Void> take(Account account) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Prefixed> pass(String way, String id) {
      last.set(id);
      Prefixed passed = new Prefixed(id);
      switch (way) {
        case "state" -> value.set(passed);
        case "timer" -> turn().setTimer("later", Duration.ZERO, Archive.class, other -> other.get(passed));
        case "message" -> turn().send(Archive.class, "Archive", other -> other.get(passed));
        default -> {
          return Future.succeededFuture(passed);
        }
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> get(Prefixed id) {
      return Future.succeededFuture();
    }

    @Override
    public Future<String> stored() {
      return Future.succeededFuture(last.get());
    }
  }

  @BeforeAll
  static void deploy() {
    archive = node.deploy(Archive.class, Archive.class, ArchiveActor::new);
  }

  /** Returns an account that JSON keeps, apart from the fields that are marked as not stored. */
  private static Account sound(RandomValues random) {
    Account account = new Account();
    for (int i = 0; i < 4; i++) {
      account.pet = new Animal();
      account.pet.name = random.of(String.class) + "\ud800x";
      account.herd.add(account.pet);
    }
    account.any = List.of(random.of(int.class), Map.of("text", random.of(String.class)));
    account.date = (Date) random.of(Date.class);
    account.byCode = Map.of(new Code("c" + random.of(int.class)), (BigDecimal) random.of(BigDecimal.class));
    account.time = new Box<>((ZonedDateTime) random.of(ZonedDateTime.class));
    account.weights = (double[]) random.of(double[].class);
    account.json = JsonObject.of("id", random.of(long.class));
    account.tidy = new Tidy(" ann ", List.of("a"), new byte[] {1});
    account.settings = new Settings();
    account.counter.set((long) random.of(long.class));
    account.cache = 1;
    account.ignored = 1;
    account.listed = 1;
    return account;
  }

  @Test
  void aValueThatIsKeptIsAccepted() {
    Trials.run(30, values -> {
      Account account = sound(new RandomValues(values));
      Codec<Account> codec = Codec.of(Account.class);
      assertThat(codec.decode(codec.encode(account)).pet.name).isEqualTo(account.pet.name);
      await(archive.take(account));
    });
  }

  @TestFactory
  Stream<DynamicTest> aFieldThatWouldChangeIsRefusedByItsName() {
    return Stream.of(
        named("Account.roleList", account -> account.roleList.add("admin")),
        named("Account.pet", account -> account.pet = new Dog()),
        named("Account.herd", account -> account.herd.add(new Dog())),
        named("Account.any", account -> account.any = new Key("x")),
        named("Account.any", account -> account.any = Double.NaN),
        named("Account.any", account -> account.any = Map.of("count", 5L)),
        named("Account.number", account -> account.number = 5L),
        named("Account.date", account -> account.date = new Timestamp(1)),
        named("Account.calendar", account -> account.calendar = Calendar.getInstance(TimeZone.getTimeZone("Japan"))),
        named("Account.byAny", account -> account.byAny = Map.of(1, "one")),
        named("Account.byName", account -> account.byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER)),
        named("Account.byCity", account -> account.byCity = Map.of(new Key("x"), 1L)),
        named("Account.collection", account -> account.collection = Set.of("a")),
        named("Account.maybe", account -> account.maybe = Optional.of(Optional.empty())),
        named("Account.sorted", account -> {
          account.sorted = new TreeSet<>(Comparator.comparing(Key::city));
          account.sorted.add(new Key("x"));
        }));
  }

  private DynamicTest named(String field, Consumer<Account> change) {
    List<Consumer<Account>> ways = List.of(Codec.of(Account.class)::encode, account -> await(archive.take(account)),
        account -> ViewRow.of("key", account), account -> ViewRow.of("key", Map.of("all", List.of(account))),
        account -> await(node.borough().request("Archive", Payload.of(List.of(account)))),
        account -> await(node.borough().request("Archive", Payload.of(new Box<>(account)))),
        account -> Codec.generic(new TypeReference<List<Account>>() {}).encode(List.of(account)));
    return DynamicTest.dynamicTest(field, () -> Trials.run(2, values -> {
      Account account = sound(new RandomValues(values));
      change.accept(account);
      ways.forEach(way -> assertThatThrownBy(() -> way.accept(account)).hasMessageContaining(field));
    }));
  }

  /** Each class stands alone, so that nothing else in the value has it compared. */
  @TestFactory
  Stream<DynamicTest> aClassWhoseCodeChangesAValueIsRefused() {
    Settings unset = new Settings();
    unset.theme = null;
    Priced priced = new Priced();
    priced.price = 1;
    Sku sku = new Sku("a");
    sku.count = 2;
    return Stream.of(Map.entry("Prefixed.id", new Prefixed("1")), Map.entry("Masked.pin", new Masked("1234")),
            Map.entry("Extended.lines", new Extended(new ArrayList<>())), Map.entry("Settings.theme", unset),
            Map.entry("Sparse.tags", new Sparse(List.of())), Map.entry("Dated.day", new Dated(new Date(5))),
            Map.entry("Priced.price", priced), Map.entry("Audit.trail", new Audit(new JsonArray())),
            Map.entry("Flipped.bits", new Flipped(new byte[1])), Map.entry("Sku.count", sku),
            Map.entry("Marked.text", new Marked("a")), Map.entry("Titled.name", new Titled<>(new Key("x"), "Ada")))
        .map(each -> DynamicTest.dynamicTest(each.getKey(), () -> assertThatThrownBy(
            () -> ViewRow.of("key", each.getValue())).hasMessageContainingAll(each.getKey(), "another method")));
  }

  @Test
  void theCheckLeavesTheGivenValueAsItIs() {
    Extended extended = new Extended(new ArrayList<>());
    assertThatThrownBy(() -> Codec.of(Extended.class).encode(extended)).hasMessageContaining("Extended.lines");
    assertThat(extended.lines()).containsExactly("fee");
    Keeper keeper = new Keeper();
    keeper.setDogs(List.of(new Dog()));
    Codec.of(Keeper.class).encode(keeper);
    assertThat(keeper.dogs.getFirst().keeper).isSameAs(keeper);
  }

  @Test
  void dataInAFieldOutsideOfTheJsonIsRefusedAndALockIsNot() {
    Measured measured = new Measured();
    assertThat(Codec.of(Measured.class).encode(measured)).hasToString("{\"name\":null}");
    measured.statistics.accept(500);
    assertThatThrownBy(() -> Codec.of(Measured.class).encode(measured)).hasMessageContaining("Measured.statistics");
  }

  @Test
  void aValueThatOmitsWhatItsClassDemandsIsNotStored() {
    assertThatThrownBy(() -> Codec.of(Demanding.class).encode(new Demanding(null))).hasMessageContaining("note");
  }

  @Test
  void aMapAsABodyHasTheKeysThatAreRead() {
    node.borough().turns("Codes", turn -> Future.succeededFuture(Payload.of(Map.of(new Code("a"), 1))));
    assertThat(node.post("Codes", "").body()).isEqualTo("{\"a\":1}");
    assertThatThrownBy(() -> Payload.of(Map.of(1, "number", "1", "text"))).hasMessageContaining("two keys");
  }

  @Test
  void aBadValueIsRefusedAfterManyGoodOnes() {
    Codec<Prefixed> codec = Codec.of(Prefixed.class);
    Stream.generate(() -> new Prefixed("#1")).limit(20_000).forEach(codec::encode);
    for (int i = 0; i < 100; i++) {
      assertThatThrownBy(() -> codec.encode(new Prefixed("1"))).hasMessageContaining("Prefixed.id");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"result", "state", "message", "timer"})
  void aTurnThatPassesOnABadValueFailsAndWritesNothing(String way) {
    await(archive.pass(way, "#good"));
    assertThat(failure(archive.pass(way, "bad"))).hasMessageContaining("Prefixed.id");
    assertThat(await(archive.stored())).isEqualTo("#good");
  }

  @Test
  void plainRecordsAreNotReadBack() {
    Checked one = new Checked(1);
    Order inner = new Order(List.of(one), Map.of(DayOfWeek.MONDAY, Optional.of(one)), new Box<>(one), null);
    Id id = new Id("a");
    long made = Checked.MADE.get();
    Codec.of(Id.class).encode(id);
    Codec.of(Order.class).encode(new Order(List.of(one, one), Map.of(), null, inner));
    assertThat(Checked.MADE).hasValue(made);
  }

  @Test
  void aKeyThatItsConstructorChangesIsRefused() {
    assertThat(Codec.ordered(Prefixed.class).encode(new Prefixed("#1")).length()).isPositive();
    assertThatThrownBy(() -> Codec.ordered(Prefixed.class).encode(new Prefixed("1"))).hasMessageContaining("Prefixed");
  }

  @Test
  void aStoredKeyThatWasChangedIsStillRead() {
    assertThat(Codec.of(Account.class).decode(Buffer.buffer("{\"byCity\":{\"Key[city=x]\":1}}")).byCity)
        .containsOnlyKeys(new Key("Key[city=x]"));
    assertThatThrownBy(() -> ViewRow.of("key", Map.of(new Key("x"), 1L))).hasMessageContaining("another key");
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aRingOutsideOfTheJsonIsComparedOnce() {
    Seat first = new Seat();
    assertThat(Codec.of(Seat.class).encode(first)).hasToString("{\"number\":0}");
    Seat second = new Seat();
    second.number = 2;
    first.left.set(second);
    second.left.set(first);
    assertThatThrownBy(() -> Codec.of(Seat.class).encode(first)).hasMessageContaining("Seat.left");
  }

  @Test
  void aClassThatCannotBeReadIsSentToHttpClientsAndIsNotStored() {
    record Bill(Receipt receipt) {}

    Bill bill = new Bill(new Receipt(5, 1));
    node.borough().turns("Bill", turn -> Future.succeededFuture(Payload.of(bill)));
    assertThat(node.post("Bill", "").body()).isEqualTo("{\"receipt\":{\"net\":5,\"tax\":1}}");
    assertThatThrownBy(() -> Codec.of(Bill.class).encode(bill)).hasMessageContainingAll("Receipt", "@JsonCreator");
  }

  @Test
  void aFormThatJavaCannotReadIsSentAsAReplyAndIsNoArgument() {
    node.borough().turns("Label", turn -> Future.succeededFuture(Payload.of(new Label(new Key("x")))));
    assertThat(node.post("Label", "").body()).isEqualTo("{\"key\":[\"x\"]}");
    assertThat(failure(node.borough().service(Printer.class, "Label").print(new Label(new Key("x")))))
        .hasMessageContaining("Label.key cannot be read");
  }

  @Test
  void aViewRowTakesCollectionsAndGenericClasses() {
    ViewRow row = ViewRow.of("key", List.of("a", "b"));
    assertThat(row.value()).hasToString("[\"a\",\"b\"]");
    Object read = new ViewPage.Row(row.key(), row.value(), "p", row.key()).valueAs(List.class);
    assertThat(read).isEqualTo(List.of("a", "b"));
    assertThat(ViewRow.of("key", new TreeMap<>(Map.of("a", 1L)).values()).value()).hasToString("[1]");
    assertThat(ViewRow.of("key", new Box<>(new Key("x"))).value()).hasToString("{\"content\":{\"city\":\"x\"}}");
  }
}
