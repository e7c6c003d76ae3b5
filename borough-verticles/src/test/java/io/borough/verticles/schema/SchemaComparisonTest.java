package io.borough.verticles.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchema.Signature;
import io.borough.impl.schema.Difference;
import io.borough.impl.schema.Difference.Kind;
import io.borough.impl.schema.Shape;
import io.borough.impl.schema.Shape.Ref;
import io.borough.impl.schema.Shape.Simple;
import io.borough.testing.UnitTest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The verdicts on declarations, versions, methods and patterns, also over several deployments. */
@UnitTest
class SchemaComparisonTest {
  record Price(long cents) {}

  record Renamed(long priceCents) {}

  record Both(long cents, long priceCents) {}

  @JsonIgnoreProperties("cents")
  record Confirmed(long priceCents) {}

  record Empty() {}

  record Dated(Instant cents) {}

  private final ActorSchema price = Declaring.valueOf(Price.class);
  private final ActorSchema renamed = Declaring.valueOf(Renamed.class);
  private final ActorSchema empty = Declaring.valueOf(Empty.class);
  private final ActorSchema dated = Declaring.valueOf(Dated.class);

  @Test
  void aDeclarationMayComeOrGoButNotBoth() {
    ActorSchema table = new Declaring().table("v", Long.class, Price.class).schema();

    assertThat(kinds(ActorSchema.EMPTY, price)).isEmpty();
    assertThat(kinds(price, ActorSchema.EMPTY)).containsExactly(Kind.WARNING);
    assertThat(kinds(price, table)).containsExactly(Kind.MISREADS_STATE);
    assertThat(kinds(price, ActorSchema.EMPTY, table)).isEmpty();
    assertThat(kinds(table, new Declaring().table("v", Double.class, Renamed.class).schema()))
        .containsExactly(Kind.MISREADS_STATE, Kind.MISREADS_STATE);
  }

  @Test
  void onlyAHigherVersionWithAMigrationExcusesAMisreading() {
    assertThat(kinds(price, at(1, true, renamed))).isEmpty();
    assertThat(kinds(price, at(1, false, renamed))).containsExactly(Kind.MISREADS_STATE);
    assertThat(kinds(at(1, true, price), at(1, true, renamed))).containsExactly(Kind.MISREADS_STATE);
    assertThat(kinds(empty, at(1, false, price))).isEmpty();
  }

  @Test
  void aMigrationThatWasDeployedMayBeDeletedWithAWarning() {
    assertThat(kinds(price, at(1, true, dated), at(1, false, dated))).containsExactly(Kind.WARNING);
    assertThat(kinds(price, at(1, true, renamed), at(1, false, renamed))).containsExactly(Kind.WARNING);
  }

  @Test
  void aRemovalAndALaterAdditionAreNoRenamingButTheRemovedNameKeepsItsType() {
    assertThat(kinds(price, empty, renamed)).containsExactly(Kind.NEEDS_VERSION);
    assertThat(kinds(price, empty, dated)).contains(Kind.MISREADS_STATE);
    assertThat(kinds(price, ActorSchema.EMPTY, renamed)).contains(Kind.MISREADS_STATE);
  }

  @Test
  void anAdditionAndALaterRemovalAreARenamingUnlessConfirmedOrMigrated() {
    ActorSchema both = Declaring.valueOf(Both.class);

    assertThat(kinds(price, both, renamed)).contains(Kind.MISREADS_STATE);
    assertThat(kinds(price, both, Declaring.valueOf(Confirmed.class))).isEmpty();
    assertThat(kinds(price, at(1, true, both), at(1, true, renamed))).containsExactly(Kind.NEEDS_VERSION);
    assertThat(kinds(price, both, renamed, at(1, false, renamed))).isEmpty();
  }

  @Test
  void aRollBackDoesNotHideWhatAHigherVersionHasWritten() {
    assertThat(kinds(at(1, true, price), empty, at(1, true, renamed))).containsExactly(Kind.MISREADS_STATE);
  }

  @Test
  void aMisreadingThatWasDeployedIsNotReportedAgain() {
    assertThat(kinds(price, dated, at(1, false, dated))).isEmpty();
  }

  @Test
  void aCallThatFailsHarmsOnlyPendingWorkAndOneThatIsMisreadAlsoLiveCalls() {
    Shape record = new Ref("v");
    Shape number = new Simple("long");
    ActorSchema takes = method(price, Shape.VOID, record);

    ActorSchema needsMore = method(price, Shape.VOID, record, number);
    assertThat(kinds(takes, method(price, number, record))).isEmpty();
    assertThat(kinds(takes, needsMore)).containsExactly(Kind.STRANDS_PENDING);
    assertThat(kinds(takes, needsMore, method(price, number, record, number))).as("accepted before").isEmpty();
    assertThat(kinds(takes, method(price, Shape.VOID))).containsExactly(Kind.STRANDS_PENDING);
    assertThat(kinds(takes, method(dated, Shape.VOID, record))).containsExactly(Kind.STRANDS_PENDING);
    assertThat(kinds(takes, method(renamed, Shape.VOID, record))).containsExactly(Kind.MISREADS_CALLS);
    assertThat(kinds(method(price, record), method(renamed, record))).containsExactly(Kind.MISREADS_CALLS);
    assertThat(kinds(method(price, record), method(dated, record))).containsExactly(Kind.WARNING);
    assertThat(kinds(takes, ActorSchema.EMPTY, at(1, true, price))).as("payloads are not migrated")
        .containsExactly(Kind.STRANDS_PENDING);
  }

  @Test
  void partitionsAreFollowedFromOnePatternToAnother() {
    assertThat(afterOrders(Map.of("order/*", price, "cart/*", renamed))).isEmpty();
    assertThat(afterOrders(Map.of("*", price))).isEmpty();
    assertThat(afterOrders(Map.of("*", renamed))).containsExactly(Kind.MISREADS_STATE);
    assertThat(afterOrders(Map.of("order/*", price, "order/eu/*", renamed))).containsExactly(Kind.MISREADS_STATE);
    assertThat(afterOrders(Map.of("orders/*", price))).containsExactly(Kind.MISREADS_STATE);
    assertThat(afterOrders(Map.of())).containsExactly(Kind.STRANDS_PENDING);
  }

  private Stream<Kind> afterOrders(Map<String, ActorSchema> actors) {
    return SchemaComparison.ofApp(new AppSchema(Map.of("order/*", price), Set.of(), ActorSchema.EMPTY),
            new AppSchema(actors, Set.of(), ActorSchema.EMPTY))
        .stream().map(Difference::kind);
  }

  @Test
  void theStartOfAWorkflowIsNotToldToTakeAnotherName() {
    List<ActorSchema> both = Stream.of("long", "boolean").map(input -> new ActorSchema(0, false, Map.of(), Map.of(),
        Map.of("start", List.of(new Signature(List.of(new Shape.Simple(input)), Shape.VOID)),
            "stepEnded", List.of(new Signature(List.of(), Shape.VOID))), Map.of())).toList();

    assertThat(SchemaComparison.ofActor("p", both.subList(0, 1), both.get(1))).extracting(Difference::remedy)
        .containsExactly("Keep the type");
  }

  private static ActorSchema at(int version, boolean migrates, ActorSchema schema) {
    return new ActorSchema(version, migrates, schema.values(), schema.tables(), schema.methods(), schema.types());
  }

  private static ActorSchema method(ActorSchema types, Shape result, Shape... arguments) {
    return new ActorSchema(0, false, Map.of(), Map.of(),
        Map.of("pay", List.of(new Signature(List.of(arguments), result))), types.types());
  }

  /** Compares the last schema with those before it. */
  private static Stream<Kind> kinds(ActorSchema... deployed) {
    int last = deployed.length - 1;
    return SchemaComparison.ofActor("p/*", List.of(deployed).subList(0, last), deployed[last]).stream()
        .map(Difference::kind);
  }
}
