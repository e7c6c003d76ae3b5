package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.ValueWarnings;
import io.borough.testing.NodeTest;
import io.borough.testing.Trials;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Classes as people write them are read as they were written, or are refused, or are named in a warning. */
@NodeTest
public class ChangedValuesTest {
  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  private static Archive archive;

  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Runnable unwatch = ValueWarnings.watch(warnings::add);

  record Key(String city) {}

  record Code(@JsonValue String text) {}

  record Sales(Map<Key, Long> byCity) {}

  record Box<T>(T content) {}

  record Prefixed(String id) {
    Prefixed {
      id = "user-" + id;
    }
  }

  record Counted(int number) {
    static final AtomicLong MADE = new AtomicLong();

    Counted {
      MADE.incrementAndGet();
    }
  }

  static class Animal {
    public String name;
  }

  static final class Dog extends Animal {
    public int tricks = 3;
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
    public Set<String> set;
    public Collection<String> collection;
    public SortedSet<Key> sorted;
    public Set<Animal> herd = new HashSet<>();
    public Optional<Optional<String>> maybe;
    public Box<ZonedDateTime> time;
    public double[] weights;
    public JsonObject json;
    public Prefixed id;
    public AtomicLong counter = new AtomicLong();
    private final Object lock = new Object();
    private final Account self = this;
    private final List<String> roleList = new ArrayList<>();
    private Map<Key, Long> index = Map.of(new Key("default"), 0L);
    private final JsonObject extras = new JsonObject();
    private JsonNode tree;
    private long cents;
    private long price;
    private boolean isOpen;
    private int xPos;
    private int listed;
    private transient int cache;
    @JsonIgnore
    private int ignored;
    public Tagged tagged;

    public long getPrice() {
      return 2 * price;
    }

    public boolean isOpen() {
      return isOpen;
    }

    public int getXPos() {
      return xPos;
    }

    public List<String> getRoles() {
      return new ArrayList<>(roleList);
    }
  }

  static final class Tagged {
    private final List<String> all = new ArrayList<>(List.of("new"));

    public List<String> getTags() {
      return all;
    }
  }

  static final class Seat {
    public int number;
    private Seat left = this;
    private Seat right = this;
  }

  static final class Receipt {
    public final long net;
    public final long tax;

    Receipt(long net, long tax) {
      this.net = net;
      this.tax = tax;
    }
  }

  interface Archive {
    Future<Void> later(String way, boolean sales);

    Future<Void> take(Account account);

    Future<Long> count(Sales sales);

    Future<Sales> sales();

    Future<Void> storeSales();

    Future<Integer> days();

    Future<DayOfWeek> day(DayOfWeek key);

    Future<Void> remove(String key);
  }

  interface OtherArchive {
    Future<Sales> days();
  }

  static final class ArchiveActor extends ServiceActor implements Archive {
    private final Value<Sales> stored = declareValue("sales", Sales.class, new Sales(Map.of()));
    private final Table<DayOfWeek, DayOfWeek> days = declareTable("days", DayOfWeek.class, DayOfWeek.class);

    @Override
    public Future<Void> later(String way, boolean sales) {
      Account account = new Account();
      account.cents = 500;
      Consumer<Archive> call = sales ? other -> other.count(oneSale()) : other -> other.take(account);
      if (way.equals("timer")) {
        turn().setTimer("later", Duration.ZERO, Archive.class, call);
      } else {
        turn().send(Archive.class, "Archive", call);
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> take(Account account) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> count(Sales sales) {
      return Future.succeededFuture(0L);
    }

    @Override
    public Future<Sales> sales() {
      return Future.succeededFuture(oneSale());
    }

    @Override
    public Future<Void> storeSales() {
      stored.set(oneSale());
      return Future.succeededFuture();
    }

    @Override
    public Future<Integer> days() {
      return days.page(10).map(page -> page.rows().size());
    }

    @Override
    public Future<DayOfWeek> day(DayOfWeek key) {
      return days.get(key);
    }

    @Override
    public Future<Void> remove(String key) {
      days.asBytes().delete(Buffer.buffer(key));
      return Future.succeededFuture();
    }
  }

  @BeforeAll
  static void deploy() {
    archive = node.deploy(Archive.class, Archive.class, ArchiveActor::new);
  }

  @AfterEach
  void stopWatching() {
    unwatch.run();
  }

  private static Sales oneSale() {
    return new Sales(Map.of(new Key("x"), 1L));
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
    account.counter.set((long) random.of(long.class));
    account.cache = 1;
    account.ignored = 1;
    account.listed = 1;
    return account;
  }

  @Test
  void aValueThatIsKeptCausesNoWarning() {
    Trials.run(30, values -> {
      RandomValues random = new RandomValues(values);
      Account account = sound(random);
      Codec<Account> codec = Codec.of(Account.class);
      assertThat(codec.decode(codec.encode(account)).pet.name).isEqualTo(account.pet.name);
      await(archive.take(account));
      Codec.of(RoundTripsTest.Times.class).encode((RoundTripsTest.Times) random.of(RoundTripsTest.Times.class));
      assertThat(warnings).isEmpty();
    });
  }

  @TestFactory
  Stream<DynamicTest> aFieldThatChangesIsNamed() {
    return Stream.of(
        named("Account.cents", account -> account.cents = 500),
        named("Account.extras", account -> account.extras.put("vip", true)),
        named("Account.tree", account -> account.tree = new TextNode("x")),
        named("Account.price", account -> account.price = 1),
        named("Account.isOpen", account -> account.isOpen = true),
        named("Account.xPos", account -> account.xPos = 1),
        named("Account.roleList", account -> account.roleList.add("admin")),
        named("Account.index", account -> account.index = oneSale().byCity()),
        named("Account.pet", account -> account.pet = new Dog()),
        named("Account.herd", account -> account.herd.add(new Dog())),
        named("Account.any", account -> account.any = new Key("x")),
        named("Account.any", account -> account.any = Double.NaN),
        named("Account.number", account -> account.number = 5L),
        named("Account.date", account -> account.date = new Timestamp(1)),
        named("Account.calendar", account -> account.calendar = Calendar.getInstance(TimeZone.getTimeZone("Japan"))),
        named("Account.byAny", account -> account.byAny = Map.of(1, "one")),
        named("Account.byName", account -> account.byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER)),
        named("Account.set", account -> account.set = new LinkedHashSet<>(List.of("b", "a"))),
        named("Account.collection", account -> account.collection = Set.of("a")),
        named("Account.maybe", account -> account.maybe = Optional.of(Optional.empty())),
        named("Prefixed.id", account -> account.id = new Prefixed("1")),
        named("Tagged.all", account -> account.tagged = new Tagged()));
  }

  private DynamicTest named(String field, Consumer<Account> change) {
    List<Consumer<Account>> ways = List.of(Codec.of(Account.class)::encode, account -> await(archive.take(account)),
        account -> ViewRow.of("key", account), account -> ViewRow.of("key", Map.of("all", List.of(account))),
        account -> Codec.generic(new TypeReference<List<Account>>() {}).encode(List.of(account)));
    return DynamicTest.dynamicTest(field, () -> Trials.run(2, values -> {
      Account account = sound(new RandomValues(values));
      change.accept(account);
      for (Consumer<Account> way : ways) {
        warnings.clear();
        way.accept(account);
        assertThat(warnings).singleElement().asString().contains(field);
      }
    }));
  }

  @Test
  void aMapWhoseKeysChangeIsRefused() {
    Stream.of(archive.count(oneSale()), archive.sales(), archive.storeSales(),
        node.borough().request("Archive", Payload.of(oneSale())))
        .forEach(call -> assertThat(failure(call)).hasMessageContainingAll("Sales.byCity", "@JsonValue"));
    assertThatThrownBy(() -> ViewRow.of("key", oneSale().byCity())).hasMessageContaining("another key");
    assertThat(Codec.of(Sales.class).decode(Buffer.buffer("{\"byCity\":{\"Key[city=x]\":1}}")).byCity())
        .containsOnlyKeys(new Key("Key[city=x]"));
  }

  @Test
  void aValueThatCannotBeReadIsRefusedAsStateAndNamedElsewhere() {
    Account account = new Account();
    account.sorted = new TreeSet<>(Comparator.comparing(Key::city));
    account.sorted.add(new Key("x"));
    assertThatThrownBy(() -> Codec.generic(new TypeReference<Account>() {}).encode(account))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("sorted");
    Codec.of(Account.class).encode(account);
    assertThat(warnings).singleElement().asString().contains("Account.sorted", "cannot be read");
  }

  @ParameterizedTest
  @ValueSource(strings = {"message", "timer"})
  void theArgumentOfALaterCallIsRefusedOrNamed(String way) {
    assertThat(failure(archive.later(way, true))).hasMessageContaining("Sales.byCity");
    await(archive.later(way, false));
    assertThat(warnings).isNotEmpty().allMatch(warning -> warning.contains("Account.cents"));
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aRingOutsideOfTheJsonIsComparedOnce() {
    Seat first = new Seat();
    Seat second = new Seat();
    second.number = 2;
    first.left = second;
    first.right = second;
    second.left = first;
    second.right = first;
    assertThat(Codec.of(Seat.class).encode(first)).hasToString("{\"number\":0}");
    assertThat(warnings).anyMatch(warning -> warning.contains("Seat.left"));
  }

  @Test
  void aReplyThatOnlyHttpClientsReadCausesNoWarning() {
    record Bill(Receipt receipt) {}

    node.borough().turns("Bill", turn -> Future.succeededFuture(Payload.of(new Bill(new Receipt(5, 1)))));
    assertThat(node.post("Bill", "").status()).isEqualTo(200);
    assertThat(warnings).isEmpty();
  }

  @Test
  void theFirstHundredsOfValuesAreAllCompared() {
    Codec<Counted> codec = Codec.of(Counted.class);
    Counted value = new Counted(1);
    unwatch.run();
    Counted.MADE.set(0);
    Stream.generate(() -> value).limit(200).forEach(codec::encode);
    assertThat(Counted.MADE).hasValue(200);
  }

  @Test
  void aKeyThatItsConstructorChangesIsNamed() {
    Codec.ordered(Key.class).encode(new Key("x"));
    Codec.ordered(Prefixed.class).encode(new Prefixed("1"));
    assertThat(warnings).singleElement().asString().contains("Prefixed");
  }

  @Test
  void aViewRowTakesCollectionsAndGenericClasses() {
    ViewRow row = ViewRow.of("key", List.of("a", "b"));
    assertThat(row.value()).hasToString("[\"a\",\"b\"]");
    Object read = new ViewPage.Row(row.key(), row.value(), "p", row.key()).valueAs(List.class);
    assertThat(read).isEqualTo(List.of("a", "b"));
    assertThat(ViewRow.of("key", new TreeMap<>(Map.of("a", 1L)).values()).value()).hasToString("[1]");
    assertThat(ViewRow.of("key", new Box<>(new Key("x"))).value()).hasToString("{\"content\":{\"city\":\"x\"}}");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aRowWithARemovedConstantIsNamedAndCanBeDeleted() {
    var raw = node.borough().partition("Archive").as(Codec.string(), Codec.string());
    await(raw.put(":days/MONDAY", "\"PAYDAY\""));
    await(raw.put(":days/RESTDAY", "\"SUNDAY\""));
    assertThat(failure(archive.days())).hasMessageContainingAll("days", "the key MONDAY");
    assertThat(failure(archive.day(DayOfWeek.MONDAY))).hasMessageContaining("the key MONDAY");
    assertThat(failure(raw.partition().as(Codec.string(), Codec.of(DayOfWeek.class)).get(":days/MONDAY")))
        .hasMessageContaining("the key :days/MONDAY");
    await(archive.remove("MONDAY"));
    assertThat(failure(archive.days())).hasMessageContaining("the key RESTDAY");
    await(archive.remove("RESTDAY"));
    assertThat(await(archive.days())).isZero();
  }

  @Test
  void aReplyThatTheCallerCannotReadHasItsOwnCode() {
    BoroughException failure = failure(node.borough().service(OtherArchive.class, "Archive").days());
    assertThat(failure.code()).isEqualTo(ErrorCode.UNREADABLE_REPLY);
    assertThat(failure.httpStatus()).isEqualTo(500);
    assertThat(failure).hasMessageContainingAll("the result of days", "Sales");
  }
}
