package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.TableDeclaration;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A class that loses a field is refused where it is declared, and one with helper methods keeps its values. */
@NodeTest
public class LossyClassesTest {
  @RegisterExtension
  private static ServiceNode node = new ServiceNode();

  static final class Balance {
    public String owner;
    private long cents;

    long cents() {
      return cents;
    }
  }

  static final class Bare {
    private long cents;
  }

  static final class OnlySet {
    public String owner;
    private long cents;

    public void setCents(long cents) {
      this.cents = cents;
    }
  }

  static final class OnlyCreated {
    public String owner;
    private final long cents;

    @JsonCreator
    OnlyCreated(@JsonProperty("cents") long cents) {
      if (cents < 0) {
        throw new IllegalArgumentException("a debt");
      }
      this.cents = cents;
    }
  }

  static final class Door {
    private boolean isOpen;

    public boolean isOpen() {
      return isOpen;
    }
  }

  static final class Noted {
    public String owner;
    private final List<String> notes = new ArrayList<>();
  }

  static class Base {
    private long id;
  }

  static final class Derived extends Base {
    public String owner;
  }

  static final class Discounted extends ArrayList<String> {
    private static final long serialVersionUID = 1L;
    public int percent;
  }

  static final class Bill {
    public String owner;
    public Instant paid;

    @JsonIgnore
    public boolean isPaid() {
      return paid != null;
    }
  }

  record Document(String eTag) {
    public String getETag() {
      return eTag;
    }
  }

  record Mean(long total, long count) {
    public long getAverage() {
      return total / count;
    }

    public Mean getNegated() {
      return new Mean(-total, count);
    }
  }

  static final class Wrapped {
    private final long cents;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Wrapped(long cents) {
      this.cents = cents;
    }

    public long getCents() {
      return cents;
    }
  }

  record Ledger(Map<String, List<Optional<Balance>>> balances) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Prepaid.class))
  interface Plan {}

  record Prepaid(Balance balance) implements Plan {}

  /** Is kept, although three of its fields are not in the JSON. */
  static final class Invoice {
    private final Object lock = new Object();
    private final long net;
    private final long gross;
    private transient String text;

    @JsonCreator
    Invoice(@JsonProperty("net") long net) {
      this.net = net;
      this.gross = 2 * net;
    }

    public long getNet() {
      return net;
    }
  }

  static final class Cart {
    public List<String> lines = new ArrayList<>();

    public List<String> getItems() {
      return lines;
    }

    public List<String> getView() {
      return Collections.unmodifiableList(lines);
    }
  }

  static final class Tagged {
    private final List<String> all = new ArrayList<>(List.of("new"));

    public List<String> getTags() {
      return all;
    }
  }

  interface Titled {
    default String getTitle() {
      return "untitled";
    }
  }

  record Person(String name, boolean active, String title, List<String> degrees) implements Titled {
    public String getName() {
      return "Dr. " + name;
    }

    public boolean isActive() {
      return !active;
    }

    public List<String> getAll() {
      return degrees;
    }
  }

  interface Bank {
    Future<Void> deposit(Balance balance);
  }

  static final class BankActor extends ServiceActor implements Bank {
    @Override
    public Future<Void> deposit(Balance balance) {
      return Future.succeededFuture();
    }
  }

  interface Shop {
    Future<Integer> add(String line);

    Future<Person> meet(Person person);
  }

  static final class ShopActor extends ServiceActor implements Shop {
    private final Value<Cart> cart = declareValue("cart", Cart.class, new Cart());
    private final Value<Person> last = declareValue("last", Person.class, null);

    @Override
    public Future<Integer> add(String line) {
      Cart changed = cart.get();
      changed.lines.add(line);
      cart.set(changed);
      return Future.succeededFuture(cart.get().lines.size());
    }

    @Override
    public Future<Person> meet(Person person) {
      last.set(person);
      return Future.succeededFuture(last.get());
    }
  }

  @TestFactory
  Stream<DynamicTest> aClassThatLosesAFieldCannotBeDeclared() {
    return Stream.of(refused(Balance.class, "Balance.cents"), refused(Bare.class, "Bare.cents"),
        refused(OnlySet.class, "OnlySet.cents"), refused(OnlyCreated.class, "OnlyCreated.cents"),
        refused(Door.class, "Door.isOpen"), refused(Noted.class, "Noted.notes"), refused(Derived.class, "Derived.id"),
        refused(Ledger.class, "Balance.cents"), refused(Plan.class, "Balance.cents"),
        refused(Bill.class, "Bill.paid"));
  }

  private static <T> DynamicTest refused(Class<T> type, String field) {
    return DynamicTest.dynamicTest(type.getSimpleName(), () -> {
      assertThatThrownBy(() -> ValueDeclaration.of("value", type, null))
          .hasMessageContainingAll(field, "@JsonProperty");
      assertThatThrownBy(() -> TableDeclaration.of("table", String.class, Codec.of(type))).hasMessageContaining(field);
    });
  }

  @Test
  void aCollectionWithAFieldCannotBeDeclared() {
    assertThatThrownBy(() -> ValueDeclaration.of("value", Discounted.class, null))
        .hasMessageContainingAll("Discounted.percent", "record");
  }

  @Test
  void aServiceWithAClassThatLosesAFieldIsNotDeployed() {
    assertThat(failure(node.borough().deployService("Bank", Bank.class, BankActor::new, new DeploymentOptions())))
        .hasMessageContainingAll("deposit", "Balance.cents", "@JsonProperty");
  }

  @Test
  void aClassThatLosesAFieldIsRefusedAtItsWriteAndStillReadsWhatIsStored() {
    assertThatThrownBy(() -> Codec.of(Balance.class).encode(new Balance())).hasMessageContaining("Balance.cents");
    assertThatThrownBy(() -> ViewRow.of("key", List.of(new Balance()))).hasMessageContaining("Balance.cents");
    assertThat(failure(node.borough().request("Bank", Payload.of(new Prepaid(new Balance())))))
        .hasMessageContaining("Balance.cents");
    assertThat(Codec.of(Balance.class).decode(Buffer.buffer("{\"owner\":\"ann\"}")).owner).isEqualTo("ann");
  }

  @Test
  void aLockACacheAndAComputedFieldNeedNoJson() {
    Codec<Invoice> codec = Codec.generic(new TypeReference<>() {});
    Invoice invoice = new Invoice(5);
    invoice.text = "five";
    assertThat(codec.decode(codec.encode(invoice)).gross).isEqualTo(10);
  }

  @Test
  void aHelperThatFailsOrHasNoEndDoesNotRefuseItsRecord() {
    assertThat(Codec.of(Mean.class).encode(new Mean(0, 0))).hasToString("{\"total\":0,\"count\":0}");
    assertThat(Codec.of(Mean.class).encode(new Mean(6, 2))).hasToString("{\"total\":6,\"count\":2,\"average\":3}");
  }

  @Test
  void aClassThatCannotBeReadIsRefusedWithItsRemedy() {
    assertThatThrownBy(() -> ValueDeclaration.of("value", Wrapped.class, null)).hasMessageContaining("@JsonProperty");
    assertThatThrownBy(() -> Codec.generic(new TypeReference<Map<Mean, Long>>() {})).hasMessageContaining("@JsonValue");
  }

  @Test
  void helperMethodsChangeNoValue() {
    Shop shop = node.deploy(Shop.class, Shop.class, ShopActor::new);
    assertThat(Stream.of("a", "b", "c", "d", "e").map(line -> await(shop.add(line)))).containsExactly(1, 2, 3, 4, 5);
    Person ada = new Person("Ada", true, "Countess", new ArrayList<>(List.of("none")));
    assertThat(await(shop.meet(ada))).isEqualTo(ada);
    assertThat(Codec.of(Document.class).encode(new Document("a"))).hasToString("{\"eTag\":\"a\",\"etag\":\"a\"}");
    Codec<Tagged> tags = Codec.of(Tagged.class);
    assertThat(tags.decode(tags.encode(new Tagged())).all).containsExactly("new");
  }
}
