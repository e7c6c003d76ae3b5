package io.borough.impl.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.AddedParameter;
import io.borough.MethodName;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.RejectedException;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.recording.RecordedCall;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Calls between two versions of an interface. */
@UnitTest
class StoredMethodTest {
  record Seat(int number) {}

  interface Old {
    Future<String> reserve(Seat seat);
  }

  interface Renamed<T> {
    @MethodName("reserve")
    Future<String> hold(T seat, @AddedParameter Long cents, @AddedParameter Optional<String> note);
  }

  interface New extends Renamed<Seat> {
    @Override
    Future<String> hold(Seat seat, Long cents, Optional<String> note);
  }

  private static final Seat SEAT = new Seat(7);
  private static final Old OLD = seat -> Future.succeededFuture("old " + seat.number());
  private static final New NEW =
      (seat, cents, note) -> Future.succeededFuture(seat.number() + " " + cents + " " + note);

  private static <C, S> C calling(Class<C> caller, Class<S> served, S service) {
    return caller.cast(ServiceProxies.sending(ServiceInterface.of(caller), (partition, request, options) ->
        ServiceInvoker.call(ServiceInterface.of(served), service, request, false, false), "p",
        new RequestOptions()));
  }

  @Test
  void newCodeTakesTheCallsOfBothVersions() {
    assertThat(calling(Old.class, New.class, NEW).reserve(SEAT).result()).isEqualTo("7 null Optional.empty");
    Renamed<Seat> caller = calling(New.class, New.class, NEW);
    assertThat(caller.hold(SEAT, 5L, Optional.empty()).result()).isEqualTo("7 5 Optional.empty");
    assertThat(caller.hold(SEAT, null, Optional.of("x")).result()).isEqualTo("7 null Optional[x]");
  }

  @Test
  void oldCodeTakesANewCallUnlessItWouldDropAValue() {
    New caller = calling(New.class, Old.class, OLD);
    assertThat(caller.hold(SEAT, null, Optional.empty()).result()).isEqualTo("old 7");
    assertThat(caller.hold(SEAT, 0L, Optional.empty()).cause()).hasMessageContaining("expected 1 values");
  }

  /** A request that is repeated with its id must have the same fingerprint. */
  @Test
  void bothVersionsStoreTheSameCall() {
    Payload before = RecordedCall.of(null, Old.class, old -> old.reserve(SEAT));
    Payload after = RecordedCall.of(null, New.class, next -> next.hold(SEAT, null, null));
    assertThat(after.headers()).hasToString(before.headers().toString());
    assertThat(((JsonText) after.rawBody()).bytes()).isEqualTo(((JsonText) before.rawBody()).bytes());
  }

  interface Filtered {
    Future<String> list(@AddedParameter Map<String, String> filter);
  }

  @Test
  void anEmptyObjectStillStandsForNoArguments() {
    Filtered service = filter -> Future.succeededFuture(String.valueOf(filter));
    Payload request = Payload.of(new JsonObject());
    request.headers().set(ServiceActor.METHOD, "list");
    assertThat(ServiceInvoker.call(ServiceInterface.of(Filtered.class), service, request, false, false)
        .result().<Object>body())
        .hasToString("[\"null\"]");
    assertThat(calling(Filtered.class, Filtered.class, service).list(null).result()).isEqualTo("null");
    assertThat(calling(Filtered.class, Filtered.class, service).list(Map.of()).result()).isEqualTo("{}");
  }

  interface Twice extends Old {
    @MethodName("reserve")
    Future<String> hold(Seat seat);
  }

  interface Overlapping extends Old {
    Future<String> reserve(Seat seat, @AddedParameter String note);
  }

  interface Contradicting extends New {
    @Override
    @MethodName("book")
    Future<String> hold(Seat seat, Long cents, Optional<String> note);
  }

  interface Malformed {
    @MethodName("a\r\nb")
    Future<Void> hold();
  }

  interface Local extends Old {
    @MethodName("book")
    default void hold() {}
  }

  interface Primitive {
    Future<Void> hold(@AddedParameter long cents);
  }

  interface NotLast {
    Future<Void> hold(@AddedParameter String note, Seat seat);
  }

  @Test
  void anAnnotationThatCannotTakeEffectIsRefused() {
    Map.of(Twice.class, "two methods", Overlapping.class, "two methods", Contradicting.class, "[book, reserve]",
        Malformed.class, "no Java identifier", Local.class, "at its caller", Primitive.class, "a primitive",
        NotLast.class, "before a parameter").forEach((type, why) -> assertThatThrownBy(() -> ServiceInterface.of(type))
            .isInstanceOf(RejectedException.class).hasMessageContaining(why));
  }
}
